package console

import (
	"slices"
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestGroupOffersNoMoveToADeadHost(t *testing.T) {
	for _, isAlive := range []bool{true, false} {
		state := futago.GroupState{Wanted: true, Host: futago.MemberA}
		service := groupRow{Name: "web", State: state, On: []futago.GroupOnHostStatus{{Host: futago.MemberA}}, reader: futago.RoleAdmin}
		if isAlive {
			service.On = append(service.On, futago.GroupOnHostStatus{Host: futago.MemberB})
		}
		managers := groupRow{Name: futago.ManagersGroup, BuiltIn: true, State: state, reader: futago.RoleAdmin, alone: !isAlive}
		for _, g := range []groupRow{service, managers} {
			offered := slices.ContainsFunc(g.Choices(), func(c groupChoice) bool { return c.Value == "move b" })
			if offered != isAlive {
				t.Errorf("%s: host b is alive: %t, and the move is offered: %t", g.Name, isAlive, offered)
			}
		}
	}
}
