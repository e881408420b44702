package store

import (
	"context"
	"encoding/json"

	"github.com/futago/futago/raftfsm/command"
	"github.com/futago/futago/store/internal/litedb"
)

// PutClaim records the use of an idempotency key at a log time. It is kept among the results of proposals.
func (tx *Tx) PutClaim(claim *command.Claim, at int64) error {
	doc, err := json.Marshal(claim)
	if err != nil {
		return err
	}
	return tx.PutProposal(claim.Key, at, doc)
}

// Claim returns the use of an idempotency key, or nil if the key is free.
func (s *Store) Claim(ctx context.Context, key command.ID) (claim *command.Claim, _ error) {
	err := s.read(ctx, func(ctx context.Context, c *litedb.Conn) error {
		_, err := c.One(ctx, func(r litedb.Row) error { return json.Unmarshal(r.Bytes(0), &claim) },
			"SELECT result FROM proposals WHERE id = ?", key[:])
		return err
	})
	if err != nil || claim == nil || claim.Released {
		return nil, err
	}
	return claim, nil
}
