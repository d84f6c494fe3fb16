/** The processor of the machines that tests start. Emulated: build machines seldom have hardware virtualisation. */

/**
 * Arguments of QEMU. The plainest amd64, which also shows that the image needs no more than that: vector and string instructions take
 * longer to emulate than what they replace. Model 28 is an Atom that does not speculate, so Linux leaves out defences that protect
 * nothing in an emulator. A start makes 800 MiB of translated code; with less room it is made again and again.
 */
export const emulatedProcessor: readonly string[] = [
  '-accel',
  'tcg,tb-size=1024',
  '-cpu',
  'qemu64,-svm,vendor=GenuineIntel,family=6,model=28',
  '-smp',
  '1',
]
