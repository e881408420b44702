package manager

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"regexp"
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/manager/catalog"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/internal/task"
	"github.com/futago/futago/raftfsm/command"
)

const (
	// resealPasses limits the retries after concurrent edits.
	resealPasses = 8
	// resealNodes is the number of nodes in one log entry.
	resealNodes = 200
)

var sealedSecret = regexp.MustCompile(futago.SealedPrefix + `[A-Za-z0-9+/]+`)

// resealPass moves the configuration's secrets to the current key. It proposes each change
// with the revision it read, so it overwrites no edit.
type resealPass struct {
	m   *Manager
	ses *session
	// found is set if a secret had an older key.
	found bool
}

// resealAll repeats passes until one finds nothing to do.
func (m *Manager) resealAll(ctx context.Context, ses *session) error {
	for range resealPasses {
		p := resealPass{m: m, ses: ses}
		for _, part := range []func(context.Context) error{p.objects, p.nodes} {
			if err := part(ctx); err != nil && futago.CodeOf(err) != futago.CodeConflict {
				return err
			}
		}
		if !p.found {
			return nil
		}
	}
	return errors.New("the configuration keeps changing")
}

// resealed returns a copy of v with its secrets under the current key, and whether it differs.
// It works on the JSON text, so it also finds secrets that are embedded in a string.
func resealed[T any](p *resealPass, v T) (out T, changed bool, failed error) {
	before, err := json.Marshal(v)
	if err != nil {
		return v, false, err
	}
	after := sealedSecret.ReplaceAllFunc(before, func(old []byte) []byte {
		s, err := p.m.dir.Keys().Reseal(futago.Secret(old))
		failed = errors.Join(failed, err)
		return []byte(s.Reveal())
	})
	if failed != nil || bytes.Equal(before, after) {
		return v, false, failed
	}
	p.found = true
	err = json.Unmarshal(after, &out)
	return out, err == nil, err
}

// resealEach returns resealed copies of the items that need it.
func resealEach[T any](p *resealPass, items []T) (changed []T, err error) {
	for _, item := range items {
		v, differs, err := resealed(p, item)
		if err != nil {
			return nil, err
		}
		if differs {
			changed = append(changed, v)
		}
	}
	return changed, nil
}

// actor is this manager itself, with a new proposal ID.
func (p *resealPass) actor() service.Actor {
	return service.Actor{Name: string(p.m.node.Member), Local: true, Proposal: task.NewID()}
}

func (p *resealPass) objects(ctx context.Context) error {
	records := p.ses.replica.Records()
	b, err := record.Begin(ctx, records, record.Configuration)
	for _, k := range kinds.All {
		if err != nil || k == kinds.Nodes {
			continue
		}
		var docs []record.Doc
		if docs, err = records.Scan(ctx, k.Describe().Class, record.Range{}); err == nil {
			docs, err = resealEach(p, slices.DeleteFunc(docs, func(d record.Doc) bool { return !k.Describe().Stores(d.Class, d.Name) }))
		}
		for err == nil && len(docs) > 0 {
			n := min(len(docs), record.MaxWrites)
			for b.Writes = docs[:n]; n > 1 && b.Check() != nil; b.Writes = docs[:n] {
				n /= 2
			}
			var e catalog.Editor
			if e, err = p.m.services.Editor(p.actor()); err == nil {
				err = e.Rewrite(ctx, &b)
			}
			docs = docs[n:]
		}
	}
	return err
}

func (p *resealPass) nodes(ctx context.Context) error {
	x, err := p.ses.repository(ctx)
	if err != nil {
		return err
	}
	changed, err := resealEach(p, x.Repository().Nodes)
	if err != nil {
		return err
	}
	for chunk := range slices.Chunk(changed, resealNodes) {
		if x, err = p.ses.repository(ctx); err != nil {
			return err
		}
		var current []futago.Node
		for i := range chunk {
			if n, exists := x.Node(chunk[i].ID); exists {
				current = append(current, n)
			}
		}
		if current, err = resealEach(p, current); err == nil && len(current) > 0 {
			err = p.m.propose(ctx, &command.ChangeRepository{Revision: x.Revision(), Change: futago.RepositoryChange{Nodes: current}}, p.actor())
		}
		if err != nil && futago.CodeOf(err) != futago.CodeConflict {
			return err
		}
	}
	return nil
}
