package accountservice

import (
	"bytes"
	"context"
	"encoding/json"
	"path"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/kinds"
)

func (s Service) Audit(e access.Entry) { s.Trail.Add(e) }

func (s Service) AuditTrail(ctx context.Context, q access.Query) (access.Page, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return access.Page{}, err
	}
	s.FlushTrail(ctx)
	page, err := access.List(ctx, replica.Records(), q)
	maskAudit(page.Entries)
	return page, err
}

// maskAudit hides the credentials that an earlier release recorded in the audit trail.
func maskAudit(entries []access.Entry) {
	for _, e := range entries {
		for i, c := range e.Changes {
			k := kinds.At("/api/v1/" + path.Dir(c.Object))
			if k == nil {
				continue
			}
			for _, doc := range []*json.RawMessage{&e.Changes[i].Before, &e.Changes[i].After} {
				// The routes of some kinds show another form, which stays if it has nothing to mask.
				if masked, err := k.JSON().Mask(*doc); err == nil && bytes.Count(masked, []byte(futago.Masked)) > bytes.Count(*doc, []byte(futago.Masked)) {
					*doc = masked
				}
			}
		}
	}
}
