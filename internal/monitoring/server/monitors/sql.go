package monitors

import _ "github.com/futago/futago/probes/sql" // the driver for SQL Server, also for the agent of a program that contains a manager
