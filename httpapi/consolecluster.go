package httpapi

import (
	"context"

	"github.com/futago/futago/internal/futago"
)

// SwitchLeader is a form of the console's cluster page.
func (f form) SwitchLeader(ctx context.Context) error {
	if err := allows(f.caller, futago.RoleAdmin); err != nil {
		return err
	}
	return f.b.SwitchLeader(ctx, f.actor)
}

// PutMaintenance is a form of the console's cluster page.
func (f form) PutMaintenance(ctx context.Context, m futago.Maintenance, force bool) error {
	if err := allows(f.caller, futago.RoleAdmin); err != nil {
		return err
	}
	_, err := f.b.PutMaintenance(ctx, f.actor, m, force)
	return err
}

// EndMaintenance is a form of the console's cluster page.
func (f form) EndMaintenance(ctx context.Context, member futago.MemberID) error {
	if err := allows(f.caller, futago.RoleAdmin); err != nil {
		return err
	}
	return f.b.EndMaintenance(ctx, f.actor, member)
}
