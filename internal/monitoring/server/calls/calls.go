// Package calls keeps the URLs of call monitors, and what jobs have reported to them.
package calls

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/task"
)

const (
	sequence = "calls"
	// logs are named MONITOR/NODE.
	logs record.Class[monitoring.CallLog] = "monitor calls"
)

var errNoURL = futago.Errorf(futago.CodeNotFound, "the link is not valid")

func nameOf(monitor string, node futago.FacilityID) string { return monitor + "/" + string(node) }

func hash(secret string) []byte {
	sum := sha256.Sum256([]byte(secret))
	return sum[:]
}

// Registry is the only writer of the calls in one leadership term.
type Registry struct {
	env     task.Env
	writing task.Mutex
}

// New creates a registry.
func New(env task.Env) *Registry { return &Registry{env, task.NewMutex()} }

func (r *Registry) write(ctx context.Context, fill func(*task.Replica, *record.Batch) error) error {
	replica, err := r.env.Replica()
	if err != nil {
		return err
	}
	r.writing.Lock()
	defer r.writing.Unlock()
	log := r.env.RecordLog(replica)
	b, err := record.Begin(ctx, log, sequence)
	if err != nil {
		return err
	}
	if err := fill(replica, &b); err != nil || len(b.Writes) == 0 {
		return err
	}
	return log.Write(ctx, b)
}

// nodesOf returns the nodes of a monitor, or none unless it expects calls.
func nodesOf(ctx context.Context, replica *task.Replica, monitor string) ([]futago.FacilityID, error) {
	m, _, err := monitoring.Monitors.Records().Get(ctx, replica.Records(), monitor)
	if err != nil || m.Call == nil {
		return nil, err
	}
	return replica.Machine.Index().Nodes(m.On), nil
}

// HasURL reports whether a URL has been issued for a monitor on a node.
func HasURL(ctx context.Context, r record.Reader, monitor string, node futago.FacilityID) (bool, error) {
	_, found, err := logs.Get(ctx, r, nameOf(monitor, node))
	return found, err
}

// Issue creates the URL of a monitor on a node, and returns its path. Only a hash of its secret is stored.
func (r *Registry) Issue(ctx context.Context, monitor string, req monitoring.CallURLRequest) (path string, _ error) {
	err := r.write(ctx, func(replica *task.Replica, b *record.Batch) error {
		nodes, err := nodesOf(ctx, replica, monitor)
		switch {
		case err != nil:
			return err
		case len(nodes) == 0:
			return futago.Errorf(futago.CodeNotFound, "there is no call monitor %q with a node", monitor)
		case len(nodes) == 1 && req.Node == "":
			req.Node = nodes[0]
		case !slices.Contains(nodes, req.Node):
			return futago.Errorf(futago.CodeInvalid, "monitor %s has a URL for each of its nodes, such as %s", monitor, nodes[0]).WithAction("name a node with --on")
		}
		name, secret := nameOf(monitor, req.Node), cmp.Or(req.Secret, rand.Text())
		l, found, err := logs.Get(ctx, replica.Records(), name)
		switch {
		case err != nil:
			return err
		case !found:
			l = monitoring.CallLog{Monitor: monitor, Node: req.Node, Since: r.env.Now().UTC()}
		case !req.Renew && !bytes.Equal(l.Hash, hash(secret)):
			return futago.Errorf(futago.CodeConflict, "the URL exists, and cannot be shown again").WithAction("replace it with --renew")
		}
		l.Hash = hash(secret)
		path = monitoring.CallPath + name + "/" + secret
		return logs.Put(b, name, l)
	})
	return path, err
}

// Admit returns the log as it is with a call, or refuses that. It writes nothing, so either manager can ask.
func Admit(ctx context.Context, replica *task.Replica, call monitoring.CallRequest, now time.Time) (monitoring.CallLog, error) {
	l, _, err := logs.Get(ctx, replica.Records(), nameOf(call.Monitor, call.Node))
	if err != nil {
		return l, err
	}
	if subtle.ConstantTimeCompare(l.Hash, hash(call.Secret)) != 1 {
		return l, errNoURL
	}
	nodes, err := nodesOf(ctx, replica, call.Monitor)
	if !slices.Contains(nodes, call.Node) {
		return l, cmp.Or[error](err, errNoURL)
	}
	err = l.Add(call.Signal, now.UTC())
	return l, err
}

// Take commits a call.
func (r *Registry) Take(ctx context.Context, call monitoring.CallRequest) error {
	return r.write(ctx, func(replica *task.Replica, b *record.Batch) error {
		l, err := Admit(ctx, replica, call, r.env.Now())
		if err != nil {
			return err
		}
		return logs.Put(b, nameOf(call.Monitor, call.Node), l)
	})
}

// Run notes that there is a leader, and deletes the URLs of removed monitors and nodes, until ctx is done.
func (r *Registry) Run(ctx context.Context) {
	sources := task.From(task.Class(monitoring.Monitors.Class), task.Nodes)
	var pruned task.Revision
	r.env.Loop(ctx, "call monitors", func(ctx context.Context, replica *task.Replica) error {
		revision, complete := sources.Revision(replica), true
		err := r.write(ctx, func(replica *task.Replica, b *record.Batch) (err error) {
			if revision != pruned {
				if complete, err = prune(ctx, replica, b); err != nil {
					return err
				}
			}
			return beat(ctx, replica.Records(), b, r.env.Now().UTC())
		})
		if err != nil {
			return err
		}
		if complete {
			pruned = revision
		}
		task.Sleep(ctx, task.Beat(monitoring.CallBeat))
		return nil
	})
}

func prune(ctx context.Context, replica *task.Replica, b *record.Batch) (complete bool, _ error) {
	all, err := logs.Scan(ctx, replica.Records(), record.Range{})
	var nodes []futago.FacilityID
	for i, l := range all {
		if i == 0 || l.Monitor != all[i-1].Monitor {
			nodes, err = nodesOf(ctx, replica, l.Monitor)
		}
		if err != nil || len(b.Writes) == record.MaxWrites/2 {
			return false, err
		}
		if !slices.Contains(nodes, l.Node) {
			logs.Delete(b, nameOf(l.Monitor, l.Node))
		}
	}
	return true, err
}
