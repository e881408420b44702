package resource

import (
	"cmp"
	"encoding/json"
	"slices"

	"github.com/futago/futago/internal/futago"
)

// CheckFaults refuses the first of an object's [Declaration.Faults] that it did not have before. old is nil for a new one.
func (d *Declaration[T]) CheckFaults(old, next *T) error {
	if d.Faults == nil {
		return nil
	}
	for _, fault := range d.Faults(next) {
		if old == nil || !slices.Contains(d.Faults(old), fault) {
			return futago.Errorf(futago.CodeInvalid, "%s", fault)
		}
	}
	return nil
}

func (d typed[T]) checkFaults(old, next json.RawMessage) error {
	if d.Faults == nil {
		return nil
	}
	before, errOld := decode[T](old)
	after, errNext := decode[T](next)
	if err := cmp.Or(errOld, errNext); err != nil {
		return err
	}
	return d.CheckFaults(before, after)
}
