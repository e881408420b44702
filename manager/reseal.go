package manager

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"regexp"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/entry"
	"github.com/futago/futago/internal/kinds"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/internal/record"
	"github.com/futago/futago/manager/internal/task"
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
		for _, part := range []func(context.Context) error{p.objects, p.nodes, p.jobs, p.intake} {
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
		s, err := p.m.dir.Keys().Reseal(private.Key{}, futago.Secret(old))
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

func (p *resealPass) propose(ctx context.Context, c command.Proposal) error {
	h := c.Header()
	h.ID, h.At, h.By = task.NewID(), p.m.now().UTC(), string(p.m.node.Member)
	res, err := p.ses.raft.Propose(ctx, c)
	if err == nil {
		p.ses.await(ctx, res.Index)
	}
	return err
}

func (p *resealPass) objects(ctx context.Context) error {
	log := p.m.taskEnv().RecordLog(p.ses.replica)
	b, err := record.Begin(ctx, log, record.Configuration)
	if err != nil {
		return err
	}
	var stored []record.Doc
	for _, k := range kinds.All {
		docs, err := log.Scan(ctx, k.Describe().Class, record.Range{})
		if err != nil {
			return err
		}
		stored = append(stored, docs...)
	}
	changed, err := resealEach(p, stored)
	for ; err == nil && len(changed) > 0; b.Step++ {
		n := min(len(changed), record.MaxWrites)
		for b.Writes = changed[:n]; n > 1 && b.Check() != nil; b.Writes = changed[:n] {
			n /= 2
		}
		changed, err = changed[n:], p.propose(ctx, command.Of(entry.WriteRecords(b)))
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
			err = p.propose(ctx, &command.ChangeRepository{Revision: x.Revision(private.Key{}), Change: futago.RepositoryChange{Nodes: current}})
		}
		if err != nil && futago.CodeOf(err) != futago.CodeConflict {
			return err
		}
	}
	return nil
}

func (p *resealPass) jobs(ctx context.Context) error {
	units, err := p.ses.store.JobUnits(ctx)
	if err == nil {
		units, err = resealEach(p, units)
	}
	for i := 0; err == nil && i < len(units); i++ {
		err = p.propose(ctx, &command.PutJobUnit{Unit: units[i]})
	}
	if err != nil {
		return err
	}
	triggers, err := p.ses.store.Triggers(ctx)
	if err == nil {
		triggers, err = resealEach(p, triggers)
	}
	for i := 0; err == nil && i < len(triggers); i++ {
		err = p.propose(ctx, &command.PutTrigger{Trigger: triggers[i]})
	}
	return err
}

func (p *resealPass) intake(ctx context.Context) error {
	stored, err := service{p.m}.IntakeSettings(ctx)
	if err != nil {
		return err
	}
	settings, changed, err := resealed(p, stored)
	if !changed {
		return err
	}
	settings.Revision++
	return p.propose(ctx, &command.PutIntakeSettings{Settings: settings})
}
