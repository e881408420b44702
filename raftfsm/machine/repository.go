package machine

import (
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/node"
	payload "github.com/futago/futago/internal/replica/entry"
	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store"
)

// Index returns the committed nodes and scopes.
func (m *Machine) Index() *node.Index { return m.index.Load() }

// Repository returns the revision of the nodes and scopes. It is another pointer after
// each change and each restore: whoever keeps something made of them compares it.
func (m *Machine) Repository() *store.RepositoryHead { return m.repository.Load() }

// changeRepository checks the revision, and that what is to go is there. Whether all fits
// together is the proposer's business, as with the settings; the revision makes sure that
// it judged what the change meets. Jobs that wait for a place on a node may get one.
func (t *transaction) changeRepository(p *command.ChangeRepository, entry uint64) (refused *futago.Error, err error) {
	have := t.m.head.Revision
	if p.Revision != have {
		return futago.Errorf(futago.CodeConflict, "the repository is at revision %d, and this change was made from revision %d", have, p.Revision).
			WithAction("read it again and repeat the change"), nil
	}
	for _, id := range p.Change.Remove {
		t.m.progress.Add(1)
		if there, err := t.tx.HasFacility(id); err != nil || !there {
			return futago.Errorf(futago.CodeNotFound, "there is no node or scope %q", id), err
		}
	}
	for _, id := range p.Change.Remove {
		t.m.progress.Add(1)
		if err := t.tx.DeleteFacility(id); err != nil {
			return nil, err
		}
	}
	for _, n := range p.Change.Nodes {
		t.m.progress.Add(1)
		if err := t.tx.PutNode(n); err != nil {
			return nil, err
		}
	}
	for _, s := range p.Change.Scopes {
		t.m.progress.Add(1)
		if err := t.tx.PutScope(s); err != nil {
			return nil, err
		}
	}
	t.m.head = &store.RepositoryHead{Revision: have + 1, ChangedAt: p.At}
	if err := t.tx.PutRepositoryHead(*t.m.head); err != nil {
		return nil, err
	}
	t.touch(payload.Nodes)
	w := t.m.world
	w.index, w.scope, w.members = w.index.Updated(p.Change, have+1, p.At), "", nil
	d := t.director(p, entry)
	return nil, d.follow(t.m.jobs.Advance(d.now))
}

func (t *transaction) putRegistration(p *command.PutRegistration) (refused *futago.Error, err error) {
	present, err := t.tx.Registration()
	if err != nil {
		return nil, err
	}
	if p.Registration.Revision != present.Revision+1 {
		return futago.Errorf(futago.CodeConflict, "the rules of registration are at revision %d, and revision %d cannot follow it", present.Revision, p.Registration.Revision).
			WithAction("read them again and repeat the change"), nil
	}
	return nil, t.tx.PutRegistration(p.Registration)
}
