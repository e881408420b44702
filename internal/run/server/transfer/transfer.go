// Package transfer replicates the files that jobs copy between nodes. While both managers
// are up, each stores a part before the agent gets its acknowledgement. A manager that was
// down fetches the missing parts from the other.
package transfer

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/server/files"
	"github.com/futago/futago/internal/task"
)

const (
	syncInterval = 10 * time.Second
	pruneGrace   = time.Minute // newer files may be ahead of this manager's database
)

// Store is a manager's local file store and its connection to the other manager's.
type Store struct {
	*files.Store
	env      task.Env
	peer     *http.Client
	describe func(error) string
}

// New creates a store that reaches the other manager through peer. It calls describe
// to explain a connection error to operators.
func New(env task.Env, local *files.Store, peer *http.Client, describe func(error) string) *Store {
	return &Store{Store: local, env: env, peer: peer, describe: describe}
}

// Run prunes unused files and fetches missing ones until ctx is done. Both managers call it.
func (s *Store) Run(ctx context.Context) {
	for task.Sleep(ctx, syncInterval); ctx.Err() == nil; task.Sleep(ctx, syncInterval) {
		replica, err := s.env.Replica()
		if err != nil {
			continue
		}
		if err := s.Prune(ctx, replica, time.Now().Add(-pruneGrace)); err != nil {
			s.env.Log.Warn("cannot prune the files of finished transfers", "err", err)
		}
		if err := s.catchUp(ctx, replica); err != nil && futago.CodeOf(err) != futago.CodeUnavailable {
			s.env.Log.Warn("cannot copy transfer files from the other manager", "err", err)
		}
	}
}

// Prune removes the files that no session needs, except those changed after before.
func (s *Store) Prune(ctx context.Context, replica *task.Replica, before time.Time) error {
	for _, run := range s.Runs() {
		// A file has the time of the host, which may have been far ahead.
		if at := s.Changed(run); at.After(before) && time.Until(at) < pruneGrace {
			continue
		}
		needed, err := needed(ctx, replica, run)
		if err == nil && !needed {
			err = s.Remove(run)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// needed reports whether a run's files may still be requested: the transfer has neither
// finished nor been rerun.
func needed(ctx context.Context, replica *task.Replica, run string) (bool, error) {
	batch, _ := futago.CutRunName(run)
	id, rest, _ := strings.Cut(batch, "~")
	job, _, _ := strings.Cut(rest, "~")
	v, err := replica.Store.Session(ctx, id)
	if futago.CodeOf(err) == futago.CodeNotFound {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	net := futago.JobID(strings.TrimSuffix(job, "."+futago.JobSend))
	for _, j := range v.Jobs {
		if j.Job == net && j.State == futago.JobEnded {
			return false, nil
		}
	}
	for _, r := range v.Runs {
		if r.Run == run {
			return true, nil
		}
	}
	return false, nil
}

// catchUp fetches the parts that only the other manager has.
func (s *Store) catchUp(ctx context.Context, replica *task.Replica) error {
	listCtx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	res, err := s.request(listCtx, http.MethodGet, "", 0, http.NoBody)
	if err != nil {
		return err
	}
	defer res.Body.Close()
	var theirs map[string][]string
	if err := json.NewDecoder(io.LimitReader(res.Body, 256<<20)).Decode(&theirs); err != nil {
		return futago.Errorf(futago.CodeUnavailable, "incomplete list of transfer files").Wrap(err)
	}
	for run, parts := range theirs {
		if needed, err := needed(ctx, replica, run); err != nil || !needed {
			continue
		}
		for _, part := range parts {
			f, err := s.Open(run, part)
			if err == nil {
				err = f.Close()
			} else if futago.CodeOf(err) == futago.CodeNotFound {
				err = s.Fetch(ctx, run, part)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}
