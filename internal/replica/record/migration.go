package record

import "context"

// Migrations has a document for each step of a migration that is done. A new cluster begins with all of them.
const Migrations Class[bool] = "migration"

// Migrated reports whether a step is done. A new default applies only from then on.
func Migrated(ctx context.Context, r Reader, step string) (bool, error) {
	done, _, err := Migrations.Get(ctx, r, step)
	return done, err
}
