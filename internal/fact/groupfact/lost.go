package groupfact

import "github.com/futago/futago/internal/fact"

// KeepsRunning is the adoption of a group whose grant the log has lost.
var KeepsRunning = fact.Declare(fact.Kind{
	Code: "group-keeps-running", Params: "host",
	English:  "it keeps running on host {host}, which started it before the log lost a part of its history",
	Japanese: "ログの履歴の一部が失われる前に起動したホスト {host} で稼働を続けます",
})

// StopLost is the adoption of a stop that the log has lost.
var StopLost = fact.Declare(fact.Kind{
	Code: "group-stop-lost", Params: "host",
	English:  "host {host} reports that an operator stopped it in a lost part of the history (futago groups stop confirms that)",
	Japanese: "ホスト {host} の報告では、失われた履歴の中でオペレーターが停止しています（futago groups stop で確定できます）",
})
