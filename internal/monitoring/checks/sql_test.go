package checks

import _ "github.com/futago/futago/probes/sql" // the driver for SQL Server, as in a manager
