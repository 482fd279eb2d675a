package kafka

func options(topic, more string) string {
	return schemaN + "start_mode = earliest, topic = \"" + topic + "\"\n" + more
}
