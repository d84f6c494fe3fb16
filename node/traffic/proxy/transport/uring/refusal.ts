/** Turns the error of a failed ring setup into a cause that an operator can act on (io_uring_setup(2), ERRORS). */
import { proxyMessages } from '../../../../../messages/en/proxy.ts'
import type { Message } from '../../../../../messages/message.ts'
import { readKernelFile } from '../../../../base/disk/kernel-files.ts'

/** The sysctl `kernel.io_uring_disabled`; 0 on kernels before 6.6, which do not have it. */
function disabledSetting(): number {
  try {
    return Number(readKernelFile('/proc/sys/kernel/io_uring_disabled'))
  } catch {
    return 0
  }
}

/** @param code the name of the error, such as `EPERM` */
export function refusalReason(code: string, disabled: number = disabledSetting()): Message {
  if (code === 'EPERM' && disabled > 0) return proxyMessages.ringDisabled({ value: disabled, code })
  if (code === 'EPERM' || code === 'EACCES') return proxyMessages.ringForbidden({ code })
  if (code === 'ENOSYS') return proxyMessages.ringUnsupported({ code })
  if (code === 'EINVAL') return proxyMessages.ringKernelTooOld({ code })
  if (code === 'ENOMEM') return proxyMessages.ringMemoryLimit({ code })
  return proxyMessages.ringSetupFailed({ code })
}
