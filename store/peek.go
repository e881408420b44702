package store

import (
	"context"
	"errors"
	"os"

	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/store/internal/litedb"
)

// PeekVersion returns the cluster version of a closed database, and does not change it.
// It is 0 if the database does not exist, or has applied no entry.
func PeekVersion(ctx context.Context, path string) (_ clusterversion.Version, err error) {
	if _, err := os.Stat(path); errors.Is(err, os.ErrNotExist) {
		return 0, nil
	}
	c, err := litedb.Open(path, litedb.Options{ReadOnly: true})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	applied, err := readApplied(ctx, c)
	if err != nil || applied.Index == 0 {
		return 0, err
	}
	encoded, err := readState(ctx, c, clusterversion.StateName)
	if err != nil {
		return 0, err
	}
	return clusterversion.Decode(encoded)
}
