package store

import (
	"context"
	"fmt"

	"github.com/futago/futago/internal/replica/clusterversion"
)

// newestFormat is the highest user_version that this build opens. Each cluster
// version after the first takes one number above [SchemaVersion].
const newestFormat = SchemaVersion + int(clusterversion.Supported-clusterversion.V1)

// raiseFormat makes builds that do not support the encoded cluster version
// refuse this database, and all snapshots and backups of it.
func (tx *Tx) raiseFormat(encoded []byte) error {
	v, err := clusterversion.Decode(encoded)
	if err != nil {
		return err
	}
	if err := tx.c.Script(fmt.Sprintf("PRAGMA user_version=%d;", SchemaVersion+v-clusterversion.V1)); err != nil {
		return err
	}
	if v >= clusterversion.V2 {
		if err := createTables(context.Background(), tx.c, blocksSchema+samplesSchema); err != nil {
			return err
		}
	}
	if v >= clusterversion.V3 {
		if err := ensureSpans(context.Background(), tx.c); err != nil {
			return err
		}
	}
	if v >= clusterversion.V4 {
		if err := createTables(context.Background(), tx.c, nodeLabelSchema); err != nil {
			return err
		}
	}
	if v >= clusterversion.V9 {
		if err := createTables(context.Background(), tx.c, verdictSchema); err != nil {
			return err
		}
	}
	return setMeta(tx.c, "written_by", clusterversion.Release(v))
}
