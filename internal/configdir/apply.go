package configdir

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/client"
	"github.com/futago/futago/internal/record"
	"github.com/futago/futago/internal/resource"
)

type step struct {
	file string
	run  func(context.Context) error
}

// Apply writes in dependency order, then removes in the reverse order. It stops at the first error.
func (p *Plan) Apply(ctx context.Context) error {
	removals := slices.Clone(p.removals)
	slices.Reverse(removals)
	for i, s := range slices.Concat(p.writes, removals) {
		if err := s.run(ctx); err != nil && i > 0 {
			return fmt.Errorf("the directory is partly applied; it stopped at %s: %w", s.file, err)
		} else if err != nil {
			return fmt.Errorf("%s: %w", s.file, err)
		}
	}
	return nil
}

func newKey() string {
	var b [16]byte
	_, _ = rand.Read(b[:]) // never fails
	return hex.EncodeToString(b[:])
}

// batches splits objects into requests. Half of the limits is left for what the manager adds.
func (s section) batches(objects []object) (all [][]object) {
	size := 0
	for i, o := range objects {
		if size += len(o.doc); i == 0 || s.method == queue || size > record.MaxBytes/2 || len(all[len(all)-1]) == record.MaxWrites/2 {
			all, size = append(all, nil), len(o.doc)
		}
		all[len(all)-1] = append(all[len(all)-1], o)
	}
	return all
}

// dryRun validates a batch and returns the objects that would change.
func (s section) dryRun(ctx context.Context, c *client.Client, batch []object) (changed []object, err error) {
	route := s.route + "?dry_run=true"
	switch s.method {
	case definition:
		return batch, c.Do(ctx, http.MethodPost, route, newKey(), docsOf(batch), nil)
	case declared:
		var effects []resource.Object
		err = c.Do(ctx, http.MethodPost, route, newKey(), docsOf(batch), &effects)
		for i, o := range batch {
			if i >= len(effects) || effects[i].Effect != "unchanged" {
				changed = append(changed, o)
			}
		}
		return changed, err
	default:
		return batch, nil
	}
}

func (s section) write(ctx context.Context, c *client.Client, batch []object) error {
	switch o := batch[0]; s.method {
	case queue:
		var q struct {
			Places int `json:"places"`
		}
		if err := json.Unmarshal(o.doc, &q); err != nil {
			return err
		}
		return c.Do(ctx, http.MethodPut, s.pathOf(o.name), newKey(), q, nil)
	case singleton:
		doc, err := s.edit(o.doc, func(v reflect.Value) { v.FieldByName("Revision").SetUint(o.revision) })
		if err != nil {
			return err
		}
		return c.Do(ctx, http.MethodPut, s.route, newKey(), doc, nil)
	default:
		return c.Do(ctx, http.MethodPost, s.route, newKey(), docsOf(batch), nil)
	}
}

// remove retries objects that are in use, because they may be used by others in the list.
func (s section) remove(ctx context.Context, c *client.Client, names []string) (err error) {
	var inUse []string
	for _, name := range names {
		if err = c.Do(ctx, http.MethodDelete, s.pathOf(name), newKey(), nil, nil); futago.CodeOf(err) == futago.CodeConflict {
			inUse = append(inUse, name)
		} else if err != nil && futago.CodeOf(err) != futago.CodeNotFound {
			return err
		}
	}
	if len(inUse) == len(names) {
		return err
	}
	return s.remove(ctx, c, inUse)
}
