package accountservice

import (
	"bytes"
	"context"
	"encoding/json"
	"hash/maphash"
	"path"
	"strings"
	"sync"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

func (s Service) Audit(e access.Entry) { s.Trail.Add(e) }

func (s Service) AuditTrail(ctx context.Context, q access.Query) (access.Page, error) {
	replica, err := s.Env.Replica()
	if err != nil {
		return access.Page{}, err
	}
	s.FlushTrail(ctx)
	list := access.List
	if q.About != nil {
		list = auditIndexOf(replica).List
	}
	page, err := list(ctx, replica.Records(), q)
	maskAudit(page.Entries)
	return page, err
}

// maskAudit hides the credentials that an earlier release recorded in the audit trail.
func maskAudit(entries []access.Entry) {
	for n, e := range entries {
		entries[n].Detail = withMaskedCommand(e.Detail)
		key := cleanChanges.keyOf(e.Changes)
		if len(e.Changes) == 0 || cleanChanges.has(key) {
			continue
		}
		isClean := true
		for i, c := range e.Changes {
			k := kinds.At("/api/v1/" + path.Dir(c.Object))
			if k == nil {
				continue
			}
			for _, doc := range []*json.RawMessage{&e.Changes[i].Before, &e.Changes[i].After} {
				// The routes of some kinds show another form, which stays if it has nothing to mask.
				if masked, err := k.JSON().Mask(*doc); err == nil && bytes.Count(masked, []byte(futago.Masked)) > bytes.Count(*doc, []byte(futago.Masked)) {
					*doc, isClean = masked, false
				}
				if masked := withMaskedVariables(k, *doc); !bytes.Equal(masked, *doc) {
					*doc, isClean = masked, false
				}
			}
		}
		if isClean {
			cleanChanges.add(key)
		}
	}
}

// withMaskedCommand masks the passwords in the command of an operation's arguments.
func withMaskedCommand(arguments string) string {
	var run futago.RunOrder
	if json.Unmarshal([]byte(arguments), &run) != nil || run.Command == "" {
		return arguments
	}
	recorded, _ := json.Marshal(run.Command) // strings always encode
	resource.Mask(&run)
	masked, _ := json.Marshal(run.Command)
	return strings.Replace(arguments, string(recorded), string(masked), 1)
}

// maxClean bounds cleanChanges, which then begins again.
const maxClean = 10_000

// cleanChanges has the lists of changes in which maskAudit has found nothing, so that it decodes each only once.
var cleanChanges = &changeSet{seed: maphash.MakeSeed(), keys: map[uint64]bool{}}

type changeSet struct {
	seed maphash.Seed
	mu   sync.Mutex
	keys map[uint64]bool
}

func (s *changeSet) keyOf(changes []access.Change) uint64 {
	var h maphash.Hash
	h.SetSeed(s.seed)
	for _, c := range changes {
		for _, part := range [][]byte{[]byte(c.Object), c.Before, c.After} {
			_, _ = h.Write(part) // it never fails
			_ = h.WriteByte(0)
		}
	}
	return h.Sum64()
}

func (s *changeSet) has(key uint64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.keys[key]
}

func (s *changeSet) add(key uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.keys) >= maxClean {
		clear(s.keys)
	}
	s.keys[key] = true
}
