package cli

import "github.com/futago/futago/internal/futago"

// EachJob calls f for a job and all in it, each net before its jobs.
func EachJob(j *futago.SessionTree, indent string, f func(j *futago.SessionTree, indent string)) {
	f(j, indent)
	for i := range j.Jobs {
		EachJob(&j.Jobs[i], indent+"  ", f)
	}
}
