package store

import (
	"context"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/store/internal/litedb"
)

// Documents of class settings beside those of intake.
const (
	repositoryHead = "repository"
	registration   = "registration"
)

// RepositoryHead is what the repository has beside its nodes and scopes.
type RepositoryHead struct {
	Revision  uint64    `json:"revision"`
	ChangedAt time.Time `json:"changed_at,omitzero"`
}

// Repository returns all nodes and scopes as they are at one moment.
func (s *Store) Repository(ctx context.Context) (r futago.Repository, err error) {
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		return snapshot(ctx, c, func(ctx context.Context, c *litedb.Conn) (err error) {
			r, err = readRepository(ctx, c)
			return err
		})
	})
	return r, err
}

// Repository is [Store.Repository] as the transaction sees it.
func (tx *Tx) Repository() (futago.Repository, error) {
	return readRepository(context.Background(), tx.c)
}

func readRepository(ctx context.Context, c *litedb.Conn) (r futago.Repository, err error) {
	head, _, err := getDoc[RepositoryHead](ctx, c, classSettings, repositoryHead)
	if err != nil {
		return r, err
	}
	r.Revision, r.ChangedAt = head.Revision, head.ChangedAt
	if r.Nodes, err = listDocs[futago.Node](ctx, c, classNode); err != nil {
		return r, err
	}
	r.Scopes, err = listDocs[futago.Scope](ctx, c, classScope)
	return r, err
}

// RepositoryHead returns the repository's revision, 0 before any change.
func (s *Store) RepositoryHead(ctx context.Context) (h RepositoryHead, err error) {
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		h, _, err = getDoc[RepositoryHead](ctx, c, classSettings, repositoryHead)
		return err
	})
	return h, err
}

// PutRepositoryHead replaces what [Store.RepositoryHead] returns.
func (tx *Tx) PutRepositoryHead(h RepositoryHead) error {
	return putDoc(tx.c, classSettings, repositoryHead, h)
}

// HasFacility reports whether there is a node or scope with an id.
func (tx *Tx) HasFacility(id futago.FacilityID) (bool, error) {
	return tx.c.One(context.Background(), func(litedb.Row) error { return nil },
		"SELECT name FROM docs WHERE class IN (?, ?) AND name = ?", classNode, classScope, string(id))
}

// PutNode creates or replaces a node. Its secrets must be sealed, for others are written
// masked.
func (tx *Tx) PutNode(n futago.Node) error { return putDoc(tx.c, classNode, string(n.ID), n) }

// PutScope creates or replaces a scope.
func (tx *Tx) PutScope(s futago.Scope) error { return putDoc(tx.c, classScope, string(s.ID), s) }

// DeleteFacility removes the node or scope with an id, if there is one.
func (tx *Tx) DeleteFacility(id futago.FacilityID) error {
	_, err := tx.c.Exec("DELETE FROM docs WHERE class IN (?, ?) AND name = ?", classNode, classScope, string(id))
	return err
}

// Registration returns the rules by which nodes are registered, the zero value before
// any were put.
func (s *Store) Registration(ctx context.Context) (v futago.Registration, err error) {
	err = s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		v, _, err = getDoc[futago.Registration](ctx, c, classSettings, registration)
		return err
	})
	return v, err
}

// Registration is [Store.Registration] as the transaction sees it.
func (tx *Tx) Registration() (futago.Registration, error) {
	v, _, err := getDoc[futago.Registration](context.Background(), tx.c, classSettings, registration)
	return v, err
}

// PutRegistration replaces the rules by which nodes are registered.
func (tx *Tx) PutRegistration(v futago.Registration) error {
	return putDoc(tx.c, classSettings, registration, v)
}
