/** The name of the administrator that `haechi init` creates. */
export const firstUser: string = 'admin'
