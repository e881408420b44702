package httpapi_test

import (
	"context"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/site/service"
	"github.com/futago/futago/raftfsm/command"
)

// confirmingFences counts the confirmations.
type confirmingFences struct {
	fence.Service
	count atomic.Int32
}

func (f *confirmingFences) Confirm(context.Context, string, futago.MemberID) error {
	f.count.Add(1)
	return nil
}

// claimingFake remembers keys, as a cluster does.
type claimingFake struct {
	*fake
	fences confirmingFences
	claims sync.Map
}

func (f *claimingFake) Fencing() fence.Service { return &f.fences }

func (f *claimingFake) RecordClaim(_ context.Context, a service.Actor) error {
	f.claims.Store(a.Claim.Key, a.Claim)
	return nil
}

func (f *claimingFake) Claimed(_ context.Context, key command.ID, _ bool) (*command.Claim, error) {
	stored, _ := f.claims.Load(key)
	claim, _ := stored.(*command.Claim)
	return claim, nil
}

func TestKeyOfAFenceConfirmation(t *testing.T) {
	f := &claimingFake{fake: newFake()}
	s := serveAs(t, f.fake, f)
	confirm := func(body string) answer {
		return s.do(t, request{method: http.MethodPost, path: "/api/v1/fence/confirm", body: body, key: aKey, token: s.tokens[futago.RoleAdmin]})
	}
	wantStatus(t, confirm(`{"host":"b"}`), http.StatusNoContent)
	wantStatus(t, confirm(`{ "host": "b" }`), http.StatusNoContent)
	wantStatus(t, confirm(`{"host":"a"}`), http.StatusUnprocessableEntity)
	if got := f.fences.count.Load(); got != 1 {
		t.Errorf("the host was confirmed %d times", got)
	}
}
