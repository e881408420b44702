package httpapi_test

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
)

func (f *fake) Milestone(_ context.Context, entry uint64) (futago.Milestone, error) {
	if entry != 4096 {
		return futago.Milestone{}, futago.Errorf(futago.CodeNotFound, "entry %d is not a milestone", entry)
	}
	return futago.Milestone{Entry: entry, Term: 3, Hash: "00ff", NextEvent: 7, At: at}, nil
}

func (f *fake) Replays(context.Context) ([]futago.Replay, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.replays, f.readErr
}

func (f *fake) Replay(ctx context.Context, a service.Actor, b futago.ReplayBatch) error {
	return f.propose(ctx, a, func() error {
		f.replays = append(f.replays, futago.Replay{History: b.History, Member: b.Member, Through: b.Through, New: uint64(len(b.Events)), By: a.Name})
		return nil
	})
}

func TestReplay(t *testing.T) {
	s := newServer(t)
	c := s.client(t)
	if list, err := c.Replays(t.Context()); err != nil || len(list) != 0 {
		t.Errorf("%v, %v", list, err)
	}
	b := futago.ReplayBatch{History: "00ff", Member: "a", After: 3, Through: 5, Events: []futago.ReplayedEvent{
		{Into: 9, Key: futago.Key{1}, Copies: []futago.Copies{{Member: "a", Count: 1, First: at, Last: at}}},
		{At: at, Key: futago.Key{2}, Kind: futago.KindSyslog, Trap: []byte(strings.Repeat("x", 2<<20))},
	}}
	if err := c.Replay(t.Context(), b); err != nil {
		t.Fatal(err)
	}
	want := []futago.Replay{{History: "00ff", Member: "a", Through: 5, New: 2, By: "token admin"}}
	if list, err := c.Replays(t.Context()); err != nil || !cmp.Equal(list, want) {
		t.Errorf("%+v, %v", list, err)
	}
	if m, err := c.Milestone(t.Context(), 4096); err != nil || m.Hash != "00ff" || !m.At.Equal(at) {
		t.Errorf("%+v, %v", m, err)
	}
	if _, err := c.Milestone(t.Context(), 4097); futago.CodeOf(err) != futago.CodeNotFound {
		t.Errorf("%v", err)
	}
	b.Events = make([]futago.ReplayedEvent, 1001)
	if err := c.Replay(t.Context(), b); futago.CodeOf(err) != futago.CodeInvalid {
		t.Errorf("too many at once: %v", err)
	}
	body, err := json.Marshal(b)
	if err != nil {
		t.Fatal(err)
	}
	wantProblem(t, s.do(t, request{method: http.MethodPost, path: "/api/v1/replays", body: string(body), token: s.tokens[futago.RoleOperator]}),
		http.StatusForbidden, futago.CodeForbidden)
}

// An event that came from another history is told from the others.
func TestReplayedEvent(t *testing.T) {
	s := newServer(t)
	old, known := trap(futago.KindSyslog, "old"), trap(futago.KindSyslog, "known")
	old.Reason, old.Replayed, known.Replayed = futago.ReasonReplayed, at, at
	s.fake.add(old, known)
	if page := s.page(t, "/events"); strings.Count(page, ">replayed</span>") != 1 {
		t.Errorf("the live page: %s", page)
	}
	wantContains(t, s.page(t, "/events/1"), "The event was imported from another history on <time")
	wantContains(t, s.page(t, "/events/2"), "Some receipts were imported")
	if e := decode[futago.Event](t, s.get(t, "/api/v1/events/1")); !e.Replayed.Equal(at) || e.Reason != futago.ReasonReplayed {
		t.Errorf("%+v", e)
	}
}
