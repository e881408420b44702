package store

import (
	"context"

	"github.com/futago/futago/internal/futago"
)

// Groups returns all failover groups in the order of their names.
func (s *Store) Groups(ctx context.Context) ([]futago.Group, error) {
	return readDocs[futago.Group](ctx, s, classGroup)
}

// Group returns a failover group; CodeNotFound when there is none of that name.
func (s *Store) Group(ctx context.Context, name string) (futago.Group, error) {
	return readDoc[futago.Group](ctx, s, classGroup, name)
}

// GroupStates returns the states of all groups, in the order of their names.
func (s *Store) GroupStates(ctx context.Context) ([]futago.GroupState, error) {
	return readDocs[futago.GroupState](ctx, s, classGroupState)
}

// GroupState returns the state of a group; CodeNotFound when there is none of that name.
func (s *Store) GroupState(ctx context.Context, name string) (futago.GroupState, error) {
	return readDoc[futago.GroupState](ctx, s, classGroupState, name)
}

// GroupHosts returns the states of the hosts that have one, in the order of their names.
func (s *Store) GroupHosts(ctx context.Context) ([]futago.GroupHostState, error) {
	return readDocs[futago.GroupHostState](ctx, s, classGroupHost)
}

// Groups returns all failover groups in the order of their names.
func (tx *Tx) Groups() ([]futago.Group, error) {
	return listDocs[futago.Group](context.Background(), tx.c, classGroup)
}

// GroupState returns the state of a group, and whether there is one.
func (tx *Tx) GroupState(name string) (futago.GroupState, bool, error) {
	return getDoc[futago.GroupState](context.Background(), tx.c, classGroupState, name)
}

// GroupHost returns the state of a host, the zero value before its first step.
func (tx *Tx) GroupHost(m futago.MemberID) (futago.GroupHostState, error) {
	h, _, err := getDoc[futago.GroupHostState](context.Background(), tx.c, classGroupHost, string(m))
	return h, err
}

// PutGroup creates or replaces a failover group.
func (tx *Tx) PutGroup(g futago.Group) error { return putDoc(tx.c, classGroup, g.Name, g) }

// PutGroupState replaces the state of a group.
func (tx *Tx) PutGroupState(s futago.GroupState) error {
	return putDoc(tx.c, classGroupState, s.Group, s)
}

// PutGroupHost replaces the state of a host.
func (tx *Tx) PutGroupHost(h futago.GroupHostState) error {
	return putDoc(tx.c, classGroupHost, string(h.Host), h)
}

// DeleteGroup removes a group with its state, and reports whether there was one.
func (tx *Tx) DeleteGroup(name string) (bool, error) {
	had, err := deleteDoc(tx.c, classGroup, name)
	if err != nil || !had {
		return had, err
	}
	_, err = deleteDoc(tx.c, classGroupState, name)
	return true, err
}

// Group returns one failover group.
func (tx *Tx) Group(name string) (futago.Group, bool, error) {
	return getDoc[futago.Group](context.Background(), tx.c, classGroup, name)
}
