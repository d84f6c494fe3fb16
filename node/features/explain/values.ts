/** How long records are kept. */
export const defaultRetentionDays: number = 7
export const maxRetentionDays: number = 90
