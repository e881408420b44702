package manager_test

import (
	"testing"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/alert"
)

const linkRule = `{"name":"link","priority":"critical","event":{"pattern":"port (?P<key>[0-9]+) down"},"clear":{"pattern":"port (?P<key>[0-9]+) up"}}`

func TestRules_RaiseAndClear(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	at := s.leader(futago.MemberA)
	await := s.routeAll(at)
	s.send("port 1 down", at)
	s.recorded(at, "port 1 down")
	s.rest(at, 200, "PUT", "/rules/link", linkRule)
	s.send("port 2 down", at, at.Peer())
	if n := await("link", alert.Critical); n.Key != "2" || n.Node == "" {
		t.Errorf("got %+v", n)
	}
	s.send("port 2 up", at, at.Peer())
	await("link", alert.OK)
}
