package logs

import (
	"bytes"
	"context"
	"io"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/jobfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/runlog"
	"github.com/futago/futago/internal/run/server/runsecrets"
)

// Open returns the packed log of a run that has ended, with its secrets masked, or why there is none.
func (s *Store) Open(ctx context.Context, run *futago.Run) (io.ReadCloser, *futago.Fact) {
	secrets, err := s.secretsOf(ctx, run)
	if err != nil {
		return nil, fact.Of(err)
	}
	packed, missing := s.openStored(ctx, run)
	if packed == nil || secrets.None() {
		return packed, missing
	}
	defer packed.Close()
	var masked bytes.Buffer
	if err := secrets.Log(&masked, packed); err != nil {
		return nil, jobfact.LogDamaged.New(fact.Output(err.Error()))
	}
	return io.NopCloser(&masked), nil
}

// masking returns a function that writes the same packed log as fill, with the run's secrets masked.
func (s *Store) masking(ctx context.Context, run *futago.Run, fill func(io.Writer) error) func(io.Writer) error {
	return func(w io.Writer) error {
		secrets, err := s.secretsOf(ctx, run)
		if err != nil {
			return err
		}
		if secrets.None() {
			return fill(w)
		}
		var packed bytes.Buffer
		if err := fill(&packed); err != nil {
			return err
		}
		return secrets.Log(w, &packed)
	}
}

// secretsOf reads the run again, because a caller may have it only with its order masked.
func (s *Store) secretsOf(ctx context.Context, run *futago.Run) (runlog.Secrets, error) {
	replica, err := s.o.Env.Replica()
	if err != nil {
		return runlog.Secrets{}, err
	}
	return runsecrets.Finder{Replica: replica}.Named(ctx, run.Name)
}
