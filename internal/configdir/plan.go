package configdir

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/futago/futago"
	"github.com/futago/futago/client"
	"github.com/futago/futago/internal/private"
	"github.com/futago/futago/repository"
	"github.com/futago/futago/yamljson"
)

// Change is the planned change of one object, with masked secrets.
type Change struct {
	Object string            `json:"object"`
	Effect repository.Effect `json:"effect"`
	Before json.RawMessage   `json:"before,omitempty"`
	After  json.RawMessage   `json:"after,omitempty"`
}

// Plan is what would make the cluster match a directory.
type Plan struct {
	Changes []Change `json:"changes"`
	// Unchecked are the files that the manager can validate only after earlier additions.
	Unchecked []string `json:"unchecked,omitempty"`

	client           *client.Client
	prune            bool
	secrets          masker
	writes, removals []step
}

// NewPlan reads and validates a directory, and compares it with the cluster. A kind without
// a file is left as it is, even with prune.
func NewPlan(ctx context.Context, c *client.Client, dir string, prune bool) (*Plan, error) {
	files, err := readDir(dir)
	if err != nil {
		return nil, err
	}
	p := &Plan{Changes: []Change{}, client: c, prune: prune, secrets: masker{}}
	if text, ok := files[repositoryFile]; ok {
		if err := p.addRepository(ctx, text); err != nil {
			return nil, fmt.Errorf("%s: %w", repositoryFile, err)
		}
	}
	for _, s := range sections() {
		if text, ok := files[s.file()]; ok {
			err = p.addSection(ctx, s, text)
		} else if s.route == jobsRoute { // for the names of its secrets
			var units []object
			units, err = s.fetch(ctx, c)
			p.learnSecrets(s, units)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", s.file(), err)
		}
	}
	return p, nil
}

func readDir(dir string) (map[string][]byte, error) {
	known := []string{repositoryFile}
	for _, s := range sections() {
		known = append(known, s.file())
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, futago.Errorf(futago.CodeInvalid, "the directory cannot be read").Wrap(err)
	}
	files := map[string][]byte{}
	for _, e := range entries {
		switch name, ext := e.Name(), strings.ToLower(filepath.Ext(e.Name())); {
		case slices.Contains(known, name):
			if files[name], err = os.ReadFile(filepath.Join(dir, name)); err != nil {
				return nil, err
			}
		case name[0] != '.' && (ext == ".yaml" || ext == ".yml"):
			return nil, futago.Errorf(futago.CodeInvalid, "%s is not a known file name", name).WithAction("use %s", strings.Join(known, ", "))
		}
	}
	if len(files) == 0 {
		return nil, futago.Errorf(futago.CodeInvalid, "%s has no configuration files", dir).WithAction("create them with futago export")
	}
	return files, nil
}

func (s section) parse(text []byte) (wanted []object, _ error) {
	list := reflect.New(reflect.SliceOf(s.object)).Elem()
	if err := yamljson.ReadList(private.Key{}, text, list); err != nil {
		return nil, err
	}
	seen := map[string]bool{}
	for i := range list.Len() {
		doc, err := json.Marshal(list.Index(i).Addr().Interface())
		if err != nil {
			return nil, err
		}
		o, err := s.canonical(doc)
		if err != nil {
			return nil, err
		}
		if seen[o.name] || s.method != singleton && !futago.FacilityID(o.name).Valid() {
			return nil, futago.Errorf(futago.CodeInvalid, "document %d: the name %q is invalid or defined twice", i+1, o.name)
		}
		seen[o.name], wanted = true, append(wanted, o)
	}
	return wanted, nil
}

func (p *Plan) addSection(ctx context.Context, s section, text []byte) error {
	wanted, err := s.parse(text)
	if err != nil {
		return err
	}
	list, err := s.fetch(ctx, p.client)
	if err != nil {
		return err
	}
	p.learnSecrets(s, slices.Concat(list, wanted))
	stored := map[string]object{}
	for _, o := range list {
		stored[o.name] = o
	}
	extra := maps.Clone(stored)
	var differing []object
	for _, o := range wanted {
		delete(extra, o.name)
		if o.doc, err = s.edit(o.doc, keepCommunities(stored[o.name].doc)); err != nil {
			return err
		}
		if o.revision = stored[o.name].revision; !bytes.Equal(o.doc, stored[o.name].doc) {
			differing = append(differing, o)
		}
	}
	for _, batch := range s.batches(differing) {
		if batch, err = p.validate(ctx, s, batch); err != nil {
			return err
		} else if len(batch) == 0 {
			continue
		}
		for _, o := range batch {
			p.note(s, o.name, stored[o.name].doc, o.doc)
		}
		p.writes = append(p.writes, step{s.file(), func(ctx context.Context) error { return s.write(ctx, p.client, batch) }})
	}
	if names := slices.Sorted(maps.Keys(extra)); p.prune && s.method != singleton && len(names) > 0 {
		for _, name := range names {
			p.note(s, name, extra[name].doc, nil)
		}
		p.removals = append(p.removals, step{s.file(), func(ctx context.Context) error { return s.remove(ctx, p.client, names) }})
	}
	return nil
}

func (p *Plan) learnSecrets(s section, objects []object) {
	for i := 0; s.route == jobsRoute && i < len(objects); i++ {
		_, _ = s.edit(objects[i].doc, p.secrets.mask) // canonical documents decode
	}
}

// validate returns the objects that would change.
func (p *Plan) validate(ctx context.Context, s section, batch []object) ([]object, error) {
	changed, err := s.dryRun(ctx, p.client, batch)
	if err != nil && slices.ContainsFunc(p.Changes, func(c Change) bool { return c.resolves(err) }) {
		p.Unchecked = slices.Compact(append(p.Unchecked, s.file()))
		return batch, nil
	}
	return changed, err
}

// resolves reports whether a validation error may be due to this change being pending.
func (c Change) resolves(err error) bool {
	if code := futago.CodeOf(err); code != futago.CodeInvalid && code != futago.CodeNotFound || c.Effect == repository.Removed {
		return false
	}
	switch kind, name := path.Split(c.Object); kind {
	case "mibs/":
		return strings.HasPrefix(err.Error(), "rule ")
	case "jobs/": // a trigger may use a new job or variable of the unit
		return strings.HasPrefix(err.Error(), "trigger ") || strings.Contains(err.Error(), strconv.Quote(name))
	default:
		return c.Effect == repository.Added && strings.Contains(err.Error(), strconv.Quote(name))
	}
}

func (p *Plan) note(s section, name string, before, after json.RawMessage) {
	c := Change{Object: path.Join(s.name(), name), Effect: repository.Changed}
	// Canonical documents decode, and a missing one stays nil.
	c.Before, _ = s.edit(before, p.secrets.mask)
	c.After, _ = s.edit(after, p.secrets.mask)
	if before == nil {
		c.Effect = repository.Added
	} else if after == nil {
		c.Effect = repository.Removed
	}
	p.Changes = append(p.Changes, c)
}
