/** The file in `/data/appliance` that requests a factory reset. It stays until everything else is erased. */
export const resetMarker = 'factory-reset'
