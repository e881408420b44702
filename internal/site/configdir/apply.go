package configdir

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"time"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring/templates"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/site/kinds"
)

// Half of a request's limits is left for what the manager adds.
const (
	batchBytes   = record.MaxBytes / 2
	batchObjects = record.MaxWrites / 2
)

// unitBatchBytes keeps a request with thousands of jobs well within its timeout.
const unitBatchBytes = 512 << 10

// sender sends a request with a client, which decides who gets its warnings and outcome.
type sender func(context.Context, *client.Client) error

type step struct {
	file string
	// run may be repeated with the same idempotency key.
	run func(ctx context.Context, c *client.Client, key string) error
	// preview, if set, is a dry run of it. isPreviewed says that the plan has given the warnings of that.
	preview     sender
	isPreviewed bool
}

const (
	attempts   = 4
	retryPause = time.Second
)

// persist repeats a step whose reply was lost, as in a failover. It takes effect at most once.
func (s step) persist(ctx context.Context, c *client.Client) (err error) {
	key, unknown := newKey(), error(nil)
	for range attempts {
		switch err = s.run(ctx, c, key); futago.CodeOf(err) {
		case futago.CodeUnknown:
			unknown = err
		case futago.CodeUnavailable:
		default:
			return err
		}
		select {
		case <-time.After(retryPause):
		case <-ctx.Done():
			return cmp.Or(unknown, err)
		}
	}
	return cmp.Or(unknown, err)
}

// Apply writes in dependency order, then removes in the reverse order. It stops at the first error.
func (p *Plan) Apply(ctx context.Context) error {
	if err := p.Refusal(); err != nil {
		return err
	}
	steps := slices.Concat(p.writes, p.silenceEnds, p.owners)
	if len(p.removals) > 0 {
		steps = append(steps, step{file: "pruning", run: p.remove})
	}
	last := p.facilityRemovals
	if p.heldSteps > 0 { // they may rewrite a template's scope as it was
		last = slices.Concat(last, p.owners)
	}
	for i, s := range append(steps, last...) {
		c := p.client
		validated := i < len(p.writes) && !slices.Contains(p.Unchecked, s.file)
		held := i >= len(steps) && i-len(steps) < p.heldSteps
		if validated || held || s.isPreviewed {
			c = c.WithoutWarnings() // the validation gave them, and knew what was to come
		}
		if err := s.persist(ctx, c); err != nil && i > 0 {
			return fmt.Errorf("the directory is partly applied; it stopped at %s: %w", p.source(s.file), err)
		} else if err != nil {
			return fmt.Errorf("%s: %w", p.source(s.file), err)
		}
	}
	return nil
}

func newKey() string {
	var b [16]byte
	_, _ = rand.Read(b[:]) // never fails
	return hex.EncodeToString(b[:])
}

// batch is the objects of one request, and the missing targets that they may refer to.
type batch struct {
	objects []object
	assumed []resource.Target
	size    int
	// isForced accepts its losses. A dry run always does, so that the plan learns of them.
	isForced bool
}

func (s section) batches(objects []object, assume targets) (all []batch) {
	for _, o := range objects {
		assumed := assume.named(o.refs)
		if n := len(all) - 1; n < 0 || s.kind == kinds.JobQueues || !all[n].fits(o, assumed) || s.kind == kinds.JobUnits && all[n].size > unitBatchBytes {
			all = append(all, batch{})
		}
		b := &all[len(all)-1]
		b.objects, b.assumed, b.size = append(b.objects, o), append(b.assumed, b.lacks(assumed)...), b.size+len(o.doc)
	}
	return all
}

func (b *batch) lacks(assumed []resource.Target) []resource.Target {
	return slices.DeleteFunc(slices.Clone(assumed), func(t resource.Target) bool { return slices.Contains(b.assumed, t) })
}

func (b *batch) fits(o object, assumed []resource.Target) bool {
	more := len(b.lacks(assumed))
	return b.size+len(o.doc) <= batchBytes && len(b.objects) < batchObjects && (more == 0 || len(b.assumed)+more <= maxAssumed)
}

// send writes a batch, or validates it, and returns the objects that it changes.
func (s section) send(ctx context.Context, c *client.Client, key string, b batch, dryRun bool) (changed []object, err error) {
	q := url.Values{}
	for _, t := range b.assumed {
		q.Add("assume", t.Class+":"+t.Name)
	}
	if dryRun {
		q.Set("dry_run", "true")
	}
	switch o, query := b.objects[0], "?"+q.Encode(); {
	case s.kind == kinds.JobQueues:
		var queue struct {
			Places int `json:"places"`
		}
		if err := json.Unmarshal(o.doc, &queue); err != nil {
			return nil, err
		}
		return b.objects, c.Do(ctx, http.MethodPut, s.pathOf(o.name)+query, key, queue, nil)
	case s.singleton():
		doc, err := s.edit(o.doc, func(v reflect.Value) { v.FieldByName("Revision").SetUint(o.revision) })
		if err != nil {
			return nil, err
		}
		return b.objects, c.Do(ctx, http.MethodPut, s.info.Path()+query, key, doc, nil)
	case s.info.OwnRoutes:
		var reply struct{ Doubts []string }
		err = sendForcing(ctx, c, dryRun || b.isForced, http.MethodPost, s.info.Path()+query, key, docsOf(b.objects), &reply)
		for _, text := range reply.Doubts {
			c.Warn(text)
		}
		return b.objects, err
	default:
		var effects []resource.Object
		err = sendForcing(ctx, c, dryRun || b.isForced, http.MethodPost, s.info.Path()+query, key, docsOf(b.objects), &effects)
		for i, o := range b.objects {
			if i >= len(effects) || effects[i].Effect != "unchanged" {
				changed = append(changed, o)
			}
		}
		return changed, err
	}
}

// remove retries objects that are in use, because their users may be later in the list.
// Objects that only use each other are removed by force.
func (p *Plan) remove(ctx context.Context, _ *client.Client, _ string) error {
	isTemplate := func(r removal) bool { return r.kind == templates.Templates }
	if err := p.removeAll(ctx, slices.DeleteFunc(slices.Clone(p.removals), isTemplate)); err != nil {
		return err
	}
	// Templates go after their monitors.
	return p.removeAll(ctx, slices.DeleteFunc(slices.Clone(p.removals), func(r removal) bool { return !isTemplate(r) }))
}

func (p *Plan) removeAll(ctx context.Context, list []removal) error {
	slices.Reverse(list)
	for len(list) > 0 {
		var inUse []removal
		var refusal error
		for _, r := range list {
			c := p.client
			if r.isPreviewed {
				c = c.WithoutWarnings()
			}
			switch err := sendForcing(ctx, c, p.isForced, http.MethodDelete, r.request(url.Values{}), newKey(), nil, nil); futago.CodeOf(err) {
			case "", futago.CodeNotFound:
			case futago.CodeConflict:
				inUse, refusal = append(inUse, r), err
			default:
				return err
			}
		}
		if len(inUse) == len(list) {
			if slices.ContainsFunc(list, func(r removal) bool { return !r.onlyUsedBy(ctx, p.client, list) }) {
				return refusal
			}
			if err := p.client.WithoutWarnings().Do(ctx, http.MethodDelete, list[0].request(url.Values{"force": {"true"}}), newKey(), nil, nil); err != nil {
				return err
			}
			inUse = inUse[1:]
		}
		list = inUse
	}
	return nil
}

// request returns the path and query of a removal. The plan has decided what becomes of a template's monitors.
func (r removal) request(q url.Values) string {
	if r.kind == templates.Templates {
		q.Set("assume", templates.Planned.Class+":"+templates.Planned.Name)
	}
	return r.pathOf(r.name) + "?" + q.Encode()
}
