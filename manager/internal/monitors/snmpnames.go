package monitors

import (
	"cmp"
	"context"

	"github.com/futago/futago"
	"github.com/futago/futago/internal/monitoring"
	"github.com/futago/futago/internal/trap/mib"
	"github.com/futago/futago/manager/internal/task"
)

func watchNames() *task.View[*mib.Table] {
	return task.Watch(func(ctx context.Context, r *task.Replica, _ *mib.Table) (*mib.Table, error) {
		return mib.Load(ctx, r.Records())
	}, task.Class(mib.Modules.Class))
}

// namedSNMPChecker resolves the names before each check, because MIBs may be uploaded later.
func (e *Engine) namedSNMPChecker(named monitoring.SNMP, n *futago.Node) monitoring.Checker {
	var current monitoring.SNMP
	var check monitoring.Checker
	return func(ctx context.Context) monitoring.Result {
		numeric, err := e.resolveNames(ctx, named)
		if err != nil {
			return monitoring.Unknown(err.Error())
		}
		if numeric != current {
			current, check = numeric, e.networkChecker(&monitoring.Check{SNMP: &numeric}, n)
		}
		return check(ctx)
	}
}

func (e *Engine) resolveNames(ctx context.Context, c monitoring.SNMP) (monitoring.SNMP, error) {
	replica, err := e.env.Replica()
	if err != nil {
		return c, err
	}
	names, err := e.names.Get(ctx, replica)
	if err != nil {
		return c, err
	}
	return numericOIDs(names, c)
}

func numericOIDs(names *mib.Table, c monitoring.SNMP) (_ monitoring.SNMP, err error) {
	for _, oid := range []*string{&c.Get, &c.Walk, &c.Labels} {
		numeric, failed := names.Resolve(*oid)
		*oid, err = numeric, cmp.Or(err, failed)
	}
	return c, err
}
