package jobfact

// The reasons why only the end of a run's output is known.
var (
	LogDeleted = declare("log-deleted", "",
		"the whole log was deleted to stay within runs.log_mib of the retention policy",
		"保持ポリシーの runs.log_mib を超えないよう、ログ全体は削除されました")
	LogNotReceived = declare("log-not-received", "node",
		"the whole log has not arrived from the agent of {node}, which sends it after the result, and only from version 0.6.0",
		"{node} のエージェントからログ全体が届いていません。エージェントは 0.6.0 以降で、結果の後にログを送信します")
	LogNotRestored = declare("log-not-restored", "",
		"the run precedes the backup that the managers were restored from, and a backup has no logs",
		"この実行は復元に使われたバックアップより前のもので、バックアップにログは含まれません")
	LogNotRecorded = declare("log-not-recorded", "",
		"the leader that ended this run has stored no log of it",
		"この実行を終了したリーダーは、そのログを保存していません")
	LogOnPeer = declare("log-on-peer", "member",
		"the whole log is not on this manager, and manager {member} does not answer",
		"ログ全体はこのマネージャーになく、マネージャー {member} は応答しません")
	LogNoSpace = declare("log-no-space", "member",
		"manager {member} has too little free disk space to store logs",
		"マネージャー {member} のディスクの空き容量が不足しているため、ログを保存できません")
	LogDamaged = declare("log-damaged", "cause",
		"the stored log is damaged: {cause}",
		"保存されたログが破損しています: {cause}")
)

// LogGap stands in a log's text for the output that it lacks.
var LogGap = declare("log-gap", "bytes stream", "{bytes} bytes of {stream} were not kept", "{stream} の {bytes} バイトは保存されていません")
