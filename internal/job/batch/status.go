package batch

import "github.com/futago/futago/internal/futago"

// StatusOf returns what an end value means for a job. monitorWarns is false in cluster version 1,
// where a monitor job has no warning.
func StatusOf(def *futago.Job, value int, monitorWarns bool) futago.JobStatus {
	normal, warning := futago.JobValues("0"), futago.JobValues("")
	switch {
	case def.HTTP != nil:
		normal = "200..299"
	case def.Jobs != nil, def.Start != nil, def.Monitor != nil && monitorWarns:
		warning = "1"
	}
	if def.Ends != nil {
		if def.Ends.Normal != "" {
			normal = def.Ends.Normal
		}
		if def.Ends.Warning != "" {
			warning = def.Ends.Warning
		}
	}
	switch {
	case normal.Has(value):
		return futago.JobNormal
	case warning.Has(value):
		return futago.JobWarning
	default:
		return futago.JobAbnormal
	}
}
