package jobfact

// What an outage of the managers does to a call that is due.
var (
	CallExtended = declare("call-extended", "due until",
		"waiting for the call that is due at {due}; an outage of the managers has extended its grace until {until}",
		"{due} に予定された報告を待っています。マネージャーが停止していたため、猶予を {until} まで延長しました")
	CallInLostTime = declare("call-in-lost-time", "due from until next",
		"the job was due at {due}, and its call cannot be known, because the history from {from} to {until} is lost; the next is due at {next}",
		"ジョブの予定は {due} でしたが、{from} から {until} までの履歴が失われたため報告の有無は不明です。次の予定は {next} です")
	CallMayBeEarly = declare("call-may-be-early", "from until next",
		"the job may have called early, because a restore or a takeover has lost the history from {from} to {until}; the next is due by {next}",
		"復元または引き継ぎで {from} から {until} までの履歴が失われたため、その間に早めの報告があった可能性があります。次の予定は遅くとも {next} です")
	CallsNotKnown = declare("calls-not-known", "from until",
		"a later call, also of a failure, would be missing, because the history from {from} to {until} is lost",
		"{from} から {until} までの履歴が失われたため、その間の報告は失敗の報告も含めて残っていません")
	CallMayBeLost = declare("call-may-be-lost", "from until",
		"a call may have been lost, because the managers were unavailable from {from} to {until}",
		"{from} から {until} までマネージャーが停止していたため、報告が失われた可能性があります")
)
