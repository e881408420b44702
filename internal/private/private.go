// Package private lets a public package offer something to the rest of this module
// without exporting it. Exported names are supported for ever; these are not.
//
// The owner calls [Provide] from an init function. Any caller that holds a value of the
// owner's type has imported its package, so the registration always precedes [Of].
package private

import "reflect"

var providers = map[reflect.Type]reflect.Value{}

// Provide registers how to get a T from an Owner.
func Provide[T, Owner any](get func(Owner) T) {
	providers[reflect.TypeFor[func(Owner) T]()] = reflect.ValueOf(get)
}

// Of returns the T of an owner. It panics if the owner's package provides none.
func Of[T, Owner any](owner Owner) T {
	get, _ := reflect.TypeAssert[func(Owner) T](providers[reflect.TypeFor[func(Owner) T]()])
	return get(owner)
}
