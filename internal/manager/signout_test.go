package manager_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestSigningOutEndsTheSessionAtBothManagers(t *testing.T) {
	leader := newAdmin(t)
	leader.await("status", newestVersion)
	leader.do(201, "POST", "users", `{"name":"mai","role":"admin","password":"a-long-password"}`)
	browsers := []remote{{leader.s, leader.at, ""}, {leader.s, leader.at.Peer(), ""}}
	signIn := func() string {
		_, h := browsers[0].do(303, "POST", "/sign-in", "name=mai&password=a-long-password", "Content-Type", "application/x-www-form-urlencoded")
		return cookieOf(h, "__Host-futago")
	}
	copied := signIn()
	time.Sleep(time.Second) // a user has one session for each second
	other := signIn()
	browsers[1].awaitStatus(200, "users", "Cookie", copied)
	browsers[1].do(303, "POST", "/sign-out", "", "Cookie", copied)
	onlyItHasEnded := func() {
		t.Helper()
		for _, at := range browsers {
			at.do(401, "GET", "users", "", "Cookie", copied)
			at.do(200, "GET", "users", "", "Cookie", other)
		}
	}
	onlyItHasEnded()

	leader.s.awaitWord(leader.at, futago.RedundancyFull)
	leader.awaited(200, "POST", "switch?wait=30s", fmt.Sprintf(`{"to":%q}`, leader.at.Peer()), futago.OutcomeSucceeded)
	onlyItHasEnded()
}
