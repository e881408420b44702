// Package trigger decides when a [futago.Trigger] starts a session.
//
// It is pure: time, events and files come from its callers. A decision is a step from one
// [futago.TriggerState] to the next. Who puts steps into the log one after another, and
// refuses one that was decided from an older state, has each due time, event and file start
// one session at the most, whoever leads and however clocks are set.
package trigger
