/** Whether this is the random name that an appliance takes when it boots without a seed. Pure. */
export const isGeneratedName = (name: string): boolean => /^haechi-[0-9a-f]{6}$/.test(name)
