package nodehost

import (
	"testing"

	"github.com/futago/futago/internal/futago"
)

func TestOnlyAnInterfaceThatHasWorkedCounts(t *testing.T) {
	address := futago.GroupAddress{Interface: "absent0"}
	var l links
	l.ordered(&futago.GroupOrders{Groups: []futago.GroupOrder{{Group: futago.Group{Resources: []futago.GroupResource{{Address: &address}}}}}})
	if err := l.probe(t.Context()); err != nil {
		t.Errorf("a misspelt interface fails the host: %v", err)
	}
	l.worked[address] = true
	if l.probe(t.Context()) == nil {
		t.Error("a lost interface passes")
	}
	l.ordered(&futago.GroupOrders{})
	if err := l.probe(t.Context()); err != nil {
		t.Errorf("the interface of a removed group fails the host: %v", err)
	}
}
