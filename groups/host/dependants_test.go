package host

import (
	"fmt"
	"testing"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/failover/grant"
	"github.com/futago/futago/internal/private"
)

func TestDependants(t *testing.T) {
	s := newSite(t)
	h, _ := s.start(func(*Options) {})
	expect := func(want string) {
		s.until("the dependants are "+want, func() bool {
			here, elsewhere, err := Dependants(private.Key{}, h.o.Dir)
			return err == nil && fmt.Sprint(here, elsewhere) == want
		})
	}
	own := run(1, files(0, s.script("web")))
	db := futago.Group{Name: "db"}
	s.orders(own, futago.GroupOrder{Group: db, Grant: 1, Revoked: true})
	expect("[files] []")
	s.orders(own, futago.GroupOrder{Group: db, Grant: 2})
	expect("[files] [db]") // before any promise
	h.promise([]grant.Request{{Group: "db", Grant: 2}, {Group: "mail", Grant: 1}})
	expect("[files] [db mail]")
	own.Held = true
	s.orders(own, futago.GroupOrder{Group: db, Grant: 2, Revoked: true})
	expect("[] [mail]")
}
