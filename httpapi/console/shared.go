package console

import (
	"context"
	"sync"
	"time"
)

// shared is an answer that is asked for once, however many want it. Its methods are safe for
// concurrent use.
type shared[T any] struct {
	ask func(context.Context) (T, error)
	now func() time.Time
	// version, when there is one, tells of changes: an answer is good until the next.
	// Otherwise it is good for a second, and rest times as long as it took.
	version func() uint64
	rest    int

	mu   sync.Mutex // guards what follows
	turn chan struct{}
	last answer[T]
}

type answer[T any] struct {
	value   T
	err     error
	version uint64
	until   time.Time // zero when nobody has asked yet
}

const sharedFor = time.Second

func (s *shared[T]) fresh() (a answer[T], ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	a = s.last
	switch {
	case a.until.IsZero():
		return a, false
	case s.version != nil:
		return a, a.err == nil && a.version == s.version()
	}
	left := a.until.Sub(s.now())
	return a, left > 0 && left <= sharedFor+time.Minute // a clock that was set back does not keep it
}

// expire makes the next reader ask again.
func (s *shared[T]) expire() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.last.until = time.Time{}
}

// begin waits for the turn to ask. One that gives up has not got it.
func (s *shared[T]) begin(ctx context.Context) (end func(), err error) {
	s.mu.Lock()
	if s.turn == nil {
		s.turn = make(chan struct{}, 1)
	}
	turn := s.turn
	s.mu.Unlock()
	select {
	case turn <- struct{}{}:
		return func() { <-turn }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (s *shared[T]) get(ctx context.Context) (T, error) {
	if a, ok := s.fresh(); ok {
		return a.value, a.err
	}
	end, err := s.begin(ctx)
	if err != nil {
		var none T
		return none, err
	}
	defer end()
	if a, ok := s.fresh(); ok {
		return a.value, a.err
	}
	var a answer[T]
	if s.version != nil {
		a.version = s.version() // first, so that a change meanwhile is seen
	}
	began := s.now()
	a.value, a.err = s.ask(ctx)
	if ctx.Err() != nil {
		return a.value, ctx.Err() // a reader that went away spoils nothing for the others
	}
	now := s.now()
	a.until = now.Add(sharedFor + min(time.Duration(s.rest)*now.Sub(began), time.Minute))
	s.mu.Lock()
	defer s.mu.Unlock()
	s.last = a
	return a.value, a.err
}

// start asks in the background, so that a page can wait for several answers at once.
func (s *shared[T]) start(ctx context.Context) (wait func() (T, error)) {
	done := make(chan answer[T], 1)
	go func() {
		value, err := s.get(ctx)
		done <- answer[T]{value: value, err: err}
	}()
	return func() (T, error) {
		a := <-done
		return a.value, a.err
	}
}
