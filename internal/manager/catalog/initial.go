package catalog

import (
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource/retention"
)

// Initial returns the configuration of a new cluster whose first manager has this many bytes free.
// It is part of the log's first entries. Every default object belongs here: one that a leader task
// created would be missing from an early export, and apply --prune would then remove it.
func Initial(free uint64) (record.Batch, error) {
	b := record.Batch{Sequence: record.Configuration}
	err := retention.Policies.Records().Put(&b, retention.PolicyName, retention.Initial(free))
	return b, err
}
