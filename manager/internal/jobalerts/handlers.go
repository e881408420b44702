package jobalerts

import (
	"slices"

	"github.com/futago/futago"
)

// handled returns the jobs whose failure made j run, which is then an error handler.
func (s *session) handled(j *job) (list []futago.JobID) {
	byID := map[futago.JobID]*job{}
	for _, k := range s.jobs {
		if failed(k.Status) || k.Reason == futago.JobRan {
			byID[k.Job] = k
		}
	}
	seen := map[*job]bool{}
	var follow func(*job)
	follow = func(j *job) {
		for ; j != nil && !seen[j]; j = j.outer {
			seen[j] = true
			j.def.When.Each(func(c *futago.JobCondition) {
				k := byID[c.Job]
				if k == nil || c.Unit != "" || slices.Contains(c.Ended, futago.JobAny) {
					return
				}
				before := len(list)
				follow(k)
				if len(list) == before && failed(k.Status) && !s.blocks(*c) && rejectsSuccess(c) {
					list = append(list, k.Job) // unless that is itself a handler
				}
			})
		}
	}
	follow(j)
	return list[:min(len(list), maxNamed)]
}

func rejectsSuccess(c *futago.JobCondition) bool {
	return c.Values != "" && !c.Values.Has(0) || c.Ended != nil && !slices.Contains(c.Ended, futago.JobNormal)
}

// needless reports whether a failed error handler had no reason to run in this session.
func (s *session) needless(f failure) bool {
	return f.Handles != nil && s.job(f.Job).Reason == futago.JobUnmet && !slices.ContainsFunc(f.Handles, func(id futago.JobID) bool {
		j := s.job(id)
		return j == nil || !j.endedNormally()
	})
}
