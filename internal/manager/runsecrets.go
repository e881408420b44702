package manager

import (
	"errors"
	"maps"
	"reflect"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/credential"
)

// sealOrder seals the values of an order that [maskOrder] hides, as those of a job are.
func (m *Manager) sealOrder(o *futago.RunOrder) (failure error) {
	o.Env = maps.Clone(o.Env)
	resource.ReplaceValue(reflect.ValueOf(o), func(plain string) string {
		sealed, err := m.sealForJobs(plain)
		failure = errors.Join(failure, err)
		return credential.Embed(futago.Secret(sealed))
	})
	return failure
}
