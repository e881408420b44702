package access

import (
	"context"
	"strings"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
)

// The stored classes of the objects whose users are called USER@NAME.
const (
	ClassDirectory = "directory"
	ClassProvider  = "oidc provider"
)

// CheckRealm refuses a name that an object of the other class has, in any case. Approvals and the
// audit trail identify people by USER@NAME.
func CheckRealm(ctx context.Context, r record.Reader, name, otherClass string) error {
	others, err := r.Scan(ctx, otherClass, record.Range{})
	for _, other := range others {
		if strings.EqualFold(other.Name, name) {
			return futago.Errorf(futago.CodeInvalid, "name: a directory and the OpenID Connect provider cannot both be called %q", name).
				WithAction("choose another name")
		}
	}
	return err
}
