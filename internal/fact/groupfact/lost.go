package groupfact

import "github.com/futago/futago/internal/fact"

// KeepsRunning is the adoption of a group whose grant the log has lost.
var KeepsRunning = fact.Declare(fact.Kind{
	Code: "group-keeps-running", Params: "host",
	English:  "it keeps running on host {host}, which started it before the log lost a part of its history",
	Japanese: "ログの履歴の一部が失われる前に起動したホスト {host} で稼働を続けます",
})
