package manager_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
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

func TestEventNotes_Console(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	at := s.leader(futago.MemberA)
	s.send("fan failed", at)
	id := s.recorded(at, "fan failed").ID
	form := fmt.Sprintf("verb=confirm&event=%d&comment=<b>known&key=01234567890123456789&next=/events", id)
	for range 2 { // a form that is sent twice takes effect once
		list, _ := s.http(at, 200, "POST", "/events", form, "Content-Type", "application/x-www-form-urlencoded")
		if !strings.Contains(list, ">confirmed<") || !strings.Contains(list, `form="event-form"`) {
			t.Errorf("the list is %s", list)
		}
	}
	if page, _ := s.http(at, 200, "GET", fmt.Sprint("/events/", id), ""); strings.Count(page, "&lt;b&gt;known") != 1 {
		t.Errorf("the comment is not shown once, as text: %s", page)
	}
}
