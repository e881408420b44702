package host

import (
	"path/filepath"
	"slices"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/private"
)

// grantedElsewhere names the groups that the other host is to run.
func grantedElsewhere(orders []futago.GroupOrder) (names []string) {
	for i := range orders {
		if !orders[i].Run && !orders[i].Revoked {
			names = append(names, orders[i].Group.Name)
		}
	}
	return names
}

// Dependants names the groups that stop without a leader once the [Host] in a directory and the other host
// exchange no promises. Those elsewhere include held and exempt ones, because only their own host knows that.
// The grants decide, because the first promise is given only half a lease after the leader's last answer.
func Dependants(_ private.Key, dir string) (here, elsewhere []string, _ error) {
	j := journal{dir: dir}
	entries, _, err := j.read()
	if err != nil {
		return nil, nil, err
	}
	for i := range entries {
		if !entries[i].lease.Endless() {
			here = append(here, entries[i].Order.Group.Name)
		}
	}
	slices.Sort(here)
	var note promisesNote
	id, err := boot()
	if err == nil {
		err = load(filepath.Join(dir, promisesName), &note)
	}
	if err != nil || note.Boot != id {
		return here, nil, err
	}
	elsewhere = note.Elsewhere
	for name, p := range note.Promises.Given { // a host that has rebooted may have had no orders
		if p.Grant > note.Promises.Closed[name] {
			elsewhere = append(elsewhere, name)
		}
	}
	slices.Sort(elsewhere)
	return here, slices.Compact(elsewhere), nil
}
