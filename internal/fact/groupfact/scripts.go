package groupfact

import "github.com/futago/futago/internal/fact"

// How a group's command or script has failed.
var (
	CommandFailed = fact.Declare(fact.Kind{
		Code: "command-failed", Params: "end cause",
		English:        "the command {end}: {cause}",
		Advice:         "check what the command tests",
		Japanese:       "コマンドが{end}: {cause}",
		JapaneseAdvice: "コマンドが検査する対象を確認してください",
	})
	ScriptFailed = fact.Declare(fact.Kind{
		Code: "script-failed", Params: "context end log",
		English:  "[{context}: ]its script {end}; see {log} on that host",
		Japanese: "[{context}: ]スクリプトが{end}。そのホストの {log} で確認してください",
	})
	Exited = fact.Declare(fact.Kind{
		Code: "exited-with-status", Params: "status",
		English:  "exited with status {status}",
		Japanese: "ステータス {status} で終了しました",
	})
	Killed = fact.Declare(fact.Kind{
		Code: "killed-by-signal", Params: "signal",
		English:  "was killed by {signal}",
		Japanese: "シグナル {signal} で終了しました",
	})
	Overran = fact.Declare(fact.Kind{
		Code: "killed-after-timeout", Params: "timeout",
		English:  "did not exit within {timeout} and was killed",
		Japanese: "制限時間（{timeout}）内に終了せず、強制終了されました",
	})
)
