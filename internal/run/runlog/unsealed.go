package runlog

import (
	"slices"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/text/credential"
)

// UnsealedOf returns the secrets that a release before 0.7.0 stored in an order in clear. The run's
// output was not masked either, so that is done when it is read.
func UnsealedOf(o *futago.RunOrder) []string {
	return slices.DeleteFunc(resource.Secrets(o), credential.IsSealed)
}
