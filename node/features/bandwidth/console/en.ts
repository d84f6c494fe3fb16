/** English texts of the bandwidth limit. */
export const en = {
  filters: { responseRate: { title: 'Bandwidth limit', note: 'Limits the download speed of each response.' } },
  fields: {
    responseRate: {
      bytesPerSecond: ['Bytes per second', 'Of one response, after compression.'],
      afterBytes: ['Start after', 'This much is sent at full speed.'],
    },
  },
}
