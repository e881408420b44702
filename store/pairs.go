package store

import (
	"cmp"
	"context"

	"github.com/futago/futago/internal/failover/groupdef"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store/internal/litedb"
)

// GroupSite returns the pairs, the failover groups and their states, all as of the same entry.
func (s *Store) GroupSite(ctx context.Context) (*groupdef.Site, error) {
	var site groupdef.Site
	read := func(ctx context.Context, c *litedb.Conn) error {
		var errs [4]error
		site.Pairs, errs[0] = listDocs[groupdef.Pair](ctx, c, groupdef.PairClass)
		site.Groups, errs[1] = listDocs[futago.Group](ctx, c, classGroup)
		site.States, errs[2] = listDocs[futago.GroupState](ctx, c, classGroupState)
		site.Hosts, errs[3] = listDocs[futago.GroupHostState](ctx, c, classGroupHost)
		return cmp.Or(errs[:]...)
	}
	err := s.read(ctx, func(ctx context.Context, c *litedb.Conn) error { return snapshot(ctx, c, read) })
	return &site, err
}

// Pair returns a pair. One that does not exist has no nodes.
func (tx *Tx) Pair(name string) (groupdef.Pair, error) {
	p, _, err := getDoc[groupdef.Pair](context.Background(), tx.c, groupdef.PairClass, name)
	p.Name = name
	return p, err
}

// DeleteGroupHost removes the state of a host.
func (tx *Tx) DeleteGroupHost(h futago.MemberID) error {
	_, err := deleteDoc(tx.c, classGroupHost, string(h))
	return err
}
