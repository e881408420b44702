package triggerrunner

import (
	"context"

	"github.com/futago/futago/internal/replica/clusterversion"
	"github.com/futago/futago/internal/task"
)

// ForgetBacklogs deletes the notes that 0.5.0 kept of the files that waited on their nodes.
// The agents still have those files, and each becomes an arrival when it is reported again.
var ForgetBacklogs = task.Migration{Name: "file-backlogs", Version: clusterversion.Floor, Run: func(ctx context.Context, m task.Migrating) error {
	return m.DeleteAll(ctx, "waiting files")
}}
