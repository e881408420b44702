package kinds

import (
	"context"
	"slices"

	"github.com/futago/futago/internal/access"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/record"
	"github.com/futago/futago/internal/resource"
)

const classUser record.Class[futago.User] = access.ClassUser

// Users declares local users.
var Users = resource.Declare(resource.Declaration[futago.User]{
	Name: "user", Plural: "users", Class: string(classUser), Write: futago.RoleAdmin, Limit: resource.Unlimited, OwnRoutes: true,
	References: func(u *futago.User) []resource.Ref { return access.RoleRefs("role", u.Role) },
	Check: func(ctx context.Context, r record.Reader, old, next *futago.User) error {
		if old == nil || !old.Administers() || next != nil && next.Administers() {
			return nil
		}
		all, err := classUser.Scan(ctx, r, record.Range{})
		if err != nil || slices.ContainsFunc(all, func(u futago.User) bool { return u.Name != old.Name && u.Administers() }) {
			return err
		}
		return futago.Errorf(futago.CodeConflict, "user %q is the last admin", old.Name).WithAction("give another user the role admin first")
	},
})

// Tokens declares API tokens.
var Tokens = resource.Declare(resource.Declaration[futago.Token]{
	Name: "token", Plural: "tokens", Class: "token", Write: futago.RoleAdmin, Limit: resource.Unlimited, OwnRoutes: true, Key: "id",
	References: func(t *futago.Token) []resource.Ref { return access.RoleRefs("role", t.Role) },
})
