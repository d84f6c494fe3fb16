/** Rules of abuse. */
import type { ProblemList } from '../../schema/complete.ts'
import type { ConfigurationDocument } from '../../schema/document.ts'

export function checkAbuse(_document: ConfigurationDocument, _out: ProblemList): void {}
