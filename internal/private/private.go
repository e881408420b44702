// Package private lets a public package offer something to the rest of this module only.
//
// Exported names are supported for ever. A function or method that takes a [Key] is not,
// because no other module can write the argument.
package private

// Key is the first argument, after any context, of what only this module may call.
// Its field keeps the literal struct{}{} from being assignable to it.
type Key struct{ _ struct{} }
