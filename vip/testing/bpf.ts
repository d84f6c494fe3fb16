/** An interpreter for the subset of classic BPF that this module's filters use. */
import type { BpfInstruction } from '../kernel/syscalls.ts'

/** Returns how many bytes of the frame the program passes; 0 if it drops the frame. */
export function passes(program: readonly BpfInstruction[], frame: Buffer): number {
  let register = 0
  let index = 0
  for (let at = 0; at < program.length; at++) {
    const [code, ifTrue, ifFalse, operand] = program[at]!
    if (code === 0x06) return operand
    if (code === 0x15) at += register === operand ? ifTrue : ifFalse
    else if (code === 0x25) at += register > operand ? ifTrue : ifFalse
    else if (code === 0x35) at += register >= operand ? ifTrue : ifFalse
    else if (code === 0x45) at += (register & operand) !== 0 ? ifTrue : ifFalse
    else if (code === 0x54) register &= operand
    else if (code === 0x20 && operand + 4 <= frame.length) register = frame.readUInt32BE(operand)
    else if (code === 0x28 && operand + 2 <= frame.length) register = frame.readUInt16BE(operand)
    else if (code === 0x30 && operand < frame.length) register = frame[operand]!
    else if (code === 0x50 && index + operand < frame.length) register = frame[index + operand]!
    else if (code === 0xb1 && operand < frame.length) index = (frame[operand]! & 15) * 4
    else return 0
  }
  throw new Error('the program has no end')
}
