package checks

import (
	"slices"
	"strings"

	"github.com/futago/futago/internal/fact/alertfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/monitoring"
)

// MySQL has renamed the columns of SHOW REPLICA STATUS, and MariaDB has not.
var (
	toMySQL   = strings.NewReplacer("Master", "Source", "Slave", "Replica")
	toMariaDB = strings.NewReplacer("Source", "Master", "Replica_", "Slave_")
)

func isReplicaStatus(columns []string) bool {
	return slices.Contains(columns, "Slave_SQL_Running") || slices.Contains(columns, "Replica_SQL_Running")
}

// withNames returns the columns of a replica's status under the names that a check uses, whichever server has answered.
func withNames(columns, names []string) []string {
	if !isReplicaStatus(columns) {
		return columns
	}
	renamed := slices.Clone(columns)
	for i, column := range columns {
		for _, other := range []string{toMySQL.Replace(column), toMariaDB.Replace(column)} {
			if slices.Contains(names, other) && !slices.Contains(names, column) {
				renamed[i] = other
			}
		}
	}
	return renamed
}

// replicaStatus is a row of SHOW REPLICA STATUS, by MariaDB's names of the columns.
type replicaStatus map[string]string

// replicaStatusOf is empty for a row of any other query.
func replicaStatusOf(columns, row []string) replicaStatus {
	status := replicaStatus{}
	if isReplicaStatus(columns) {
		for i, column := range columns {
			status[toMariaDB.Replace(column)] = row[i]
		}
	}
	return status
}

// paused reports whether only the SQL thread has stopped, and without an error, as during a dump.
func (s replicaStatus) paused() bool {
	return s["Slave_IO_Running"] == "Yes" && s["Slave_SQL_Running"] == "No" && s["Last_SQL_Errno"] == "0"
}

// lastErrors returns what the server says about the threads that do not run.
func (s replicaStatus) lastErrors() (said []*futago.Fact) {
	for _, thread := range []string{"IO", "SQL"} {
		number := s["Last_"+thread+"_Errno"]
		if s["Slave_"+thread+"_Running"] != "Yes" && number != "" && number != "0" {
			said = append(said, alertfact.ReplicaError.New(number, withoutValues(s["Last_"+thread+"_Error"])))
		}
	}
	return said
}

// withoutValues returns a replica's error up to its first quotation, because statements and values may be confidential.
// The server does not escape the quotes in a value, so the end of a quotation cannot be found.
func withoutValues(text string) string {
	if _, cause, wrapped := strings.Cut(text, " message: "); wrapped && strings.HasPrefix(strings.ToLower(text), "error ") && strings.Contains(text, " retry-time: ") {
		text = cause // of a failed connection
	}
	text = strings.TrimPrefix(text, "Error '")
	for i, c := range text {
		isApostrophe := i > 0 && strings.HasPrefix(text[i-1:], "n't ")
		if strings.ContainsRune("'\"`", c) && !isApostrophe {
			return monitoring.OneLine(text[:i], maxCell) + " …"
		}
	}
	return monitoring.OneLine(text, maxCell)
}
