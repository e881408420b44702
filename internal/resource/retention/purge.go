package retention

import (
	"time"

	"github.com/futago/futago/internal/futago"
)

// PurgePath is the REST path of a purge.
const PurgePath = "/api/v1/purge"

// PurgeRequest deletes events regardless of the policy.
type PurgeRequest struct {
	EventClass
	Before    time.Time `json:"before" doc:"Delete the events that arrived before this time."`
	DryRun    bool      `json:"dry_run,omitempty" doc:"Only count them."`
	NoArchive bool      `json:"no_archive,omitempty" doc:"Do not write them to the policy's archive."`
	From      uint64    `json:"from,omitempty" doc:"The value of next in the previous reply."`
}

// Validate checks the request.
func (r PurgeRequest) Validate() error {
	if y := r.Before.Year(); y < 1970 || y > 2200 {
		return futago.Errorf(futago.CodeInvalid, "before: the year %d is not between 1970 and 2200", y)
	}
	return r.EventClass.Validate()
}

// PurgeResult is the progress of one request.
type PurgeResult struct {
	Events uint64 `json:"events"`
	Next   uint64 `json:"next,omitempty" doc:"If present, repeat the request with this value as from."`
}
