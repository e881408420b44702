package catalog

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"

	"github.com/futago/futago/internal/event/community"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/effect"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/raftfsm/command"
)

// rememberedEffects gives each effect its variant of a request's ID. The order never changes.
var rememberedEffects = []effect.Effect{effect.Changed, effect.Created, effect.Unchanged, effect.Removed}

// idFor returns the ID under which the request is proposed if it has this effect. The log
// remembers IDs, so either manager can tell a repeated request what the first one did.
func (e Editor) idFor(did effect.Effect) command.ID {
	id := e.ID
	id[len(id)/2] ^= byte(slices.Index(rememberedEffects, did)) //nolint:gosec // an index below four
	return id
}

// recall reports whether the request was applied before, and records the effect that it had.
func (e Editor) recall(ctx context.Context) (bool, error) {
	recorder := e.Request.Effect
	if recorder == nil {
		return e.Replica.Store.Remembered(ctx, e.ID)
	}
	for _, did := range rememberedEffects {
		found, err := e.Replica.Store.Remembered(ctx, e.idFor(did))
		if found {
			recorder.Report.Effect = did
		}
		if found || err != nil {
			return found, err
		}
	}
	return false, nil
}

// commitAndRecord commits a plan that makes these changes.
func (e Editor) commitAndRecord(ctx context.Context, p plan, changes []effect.Change, try byte) error {
	recorder := e.Request.Effect
	if recorder != nil {
		e.ID = e.idFor(recorder.Judge(changes))
	}
	err := e.Budget.spend(ctx, e.Replica, e.Request, p, func() error { return e.commit(ctx, p, try) })
	if err == nil && recorder != nil {
		recorder.Record(changes, p.dryRun)
		recorder.RecordLosses(p.losses)
	}
	return err
}

// rewrite is one object of a plan, as it is stored and as it will be. A missing one is nil.
type rewrite struct {
	kind          resource.Kind
	name          string
	before, after json.RawMessage
}

// changesOf returns what a plan does to configuration objects, if the request records that.
func (e Editor) changesOf(ctx context.Context, p plan) (changes []effect.Change, _ error) {
	recorder := e.Request.Effect
	if recorder == nil {
		return nil, nil
	}
	rewrites, err := e.rewritesOf(ctx, p)
	for _, w := range rewrites {
		info := w.kind.Describe()
		c := effect.Change{Kind: info.Plural, Name: w.name, Effect: e.effectOf(w)}
		if c.Effect == effect.Unchanged {
			continue
		}
		if recorder.WantsFields {
			c.Fields = effect.Diff(e.versionOf(w.kind, w.before), e.versionOf(w.kind, w.after))
		}
		changes = append(changes, c)
	}
	return changes, err
}

func (e Editor) rewritesOf(ctx context.Context, p plan) (list []rewrite, _ error) {
	if p.repository != nil {
		list = e.repositoryRewrites(p.repository.Change)
	}
	catalog := e.catalog()
	for _, w := range p.batch.Writes {
		k := catalog.KindOf(w)
		if k == nil { // state that goes with an object
			continue
		}
		stored, err := e.records().Get(ctx, w.Class, w.Name)
		if err != nil {
			return nil, err
		}
		if stored == nil && k.Describe().Only != "" { // settings always exist
			stored = json.RawMessage("{}")
		}
		list = append(list, rewrite{k, w.Name, stored, w.Value})
	}
	return list, nil
}

func (e Editor) repositoryRewrites(c futago.RepositoryChange) (list []rewrite) {
	x := e.Replica.Machine.Index()
	nodes, scopes := map[futago.FacilityID]bool{}, map[futago.FacilityID]bool{}
	for _, n := range c.Nodes {
		nodes[n.ID] = true
		list = append(list, rewrite{kinds.Nodes, string(n.ID), encodeIf(x.Node(n.ID)), encodeIf(n, true)})
	}
	for _, s := range c.Scopes {
		scopes[s.ID] = true
		list = append(list, rewrite{kinds.Scopes, string(s.ID), encodeIf(x.Scope(s.ID)), encodeIf(s, true)})
	}
	for _, id := range c.Remove {
		if !nodes[id] {
			list = append(list, rewrite{kinds.Nodes, string(id), encodeIf(x.Node(id)), nil})
		}
		if !scopes[id] {
			list = append(list, rewrite{kinds.Scopes, string(id), encodeIf(x.Scope(id)), nil})
		}
	}
	return list
}

func encodeIf[T futago.Node | futago.Scope](v T, exists bool) json.RawMessage {
	if !exists {
		return nil
	}
	doc, _ := json.Marshal(v) // it is encoded for the log too
	return doc
}

func (e Editor) effectOf(w rewrite) effect.Effect {
	switch {
	case bytes.Equal(w.before, w.after):
		return effect.Unchanged
	case w.before == nil:
		return effect.Created
	case w.after == nil:
		return effect.Removed
	case e.sameContent(w.kind.Type(), w.before, w.after):
		return effect.Unchanged
	}
	return effect.Changed
}

// versionOf prepares an object for a diff. One that cannot be decoded has no fields, so that it
// can still be replaced or removed.
func (e Editor) versionOf(k resource.Kind, doc json.RawMessage) effect.Version {
	if doc == nil {
		return effect.Version{}
	}
	compared, errCompared := e.content(k.Type(), doc)
	shown, errShown := masked(k, doc)
	if errCompared != nil || errShown != nil {
		return effect.Version{}
	}
	return effect.Version{Compared: compared, Shown: shown}
}

// masked returns a stored object without its secrets, also those that only the routes of its kind know.
func masked(k resource.Kind, doc json.RawMessage) (_ []byte, err error) {
	switch k {
	case kinds.Users:
		doc, err = recode(doc, func(u *futago.User) { u.PasswordHash = futago.Masked })
	case kinds.Tokens:
		doc, err = recode(doc, func(t *futago.Token) { t.SecretHash = futago.Masked })
	case kinds.IntakeSettings:
		doc, err = recode(doc, func(s *futago.IntakeSettings) { *s = community.Settings(futago.RoleViewer, *s) })
	default:
		doc, err = k.JSON().Mask(doc)
	}
	return sealedText().ReplaceAll(doc, []byte(futago.Masked)), err
}

func recode[T any](doc json.RawMessage, change func(*T)) (json.RawMessage, error) {
	var v T
	err := json.Unmarshal(doc, &v)
	if err != nil {
		return nil, err
	}
	change(&v)
	return json.Marshal(v)
}
