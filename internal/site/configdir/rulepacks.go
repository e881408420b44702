package configdir

import (
	"reflect"

	"github.com/futago/futago/internal/alert/eventrule"
	"github.com/futago/futago/internal/alert/eventrule/packs"
)

// updateRules brings the rules of packs in a file up to date as an upgrade does, so that an older export does not undo that.
func (s section) updateRules(objects []object) (err error) {
	for i := 0; s.kind == eventrule.Rules && err == nil && i < len(objects); i++ {
		objects[i].doc, err = s.edit(objects[i].doc, func(v reflect.Value) {
			r, _ := reflect.TypeAssert[*eventrule.Rule](v.Addr())
			*r = packs.Updated(*r)
		})
	}
	return err
}
