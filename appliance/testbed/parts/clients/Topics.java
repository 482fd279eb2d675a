// Runs each line as a command on Pulsar, and ends each answer with an empty line. Tabs separate the words of a command.
//   send TOPIC MESSAGE...   sends each message in an entry of its own
//   read TOPIC              prints all messages, one on each line
import java.io.*;
import java.util.*;
import org.apache.pulsar.client.api.*;

public class Topics {
  public static void main(String[] args) throws Exception {
    var out = new PrintWriter(System.out);
    System.setOut(System.err);
    try (var client = PulsarClient.builder().serviceUrl(args[0]).build()) {
      for (var in = new Scanner(System.in); in.hasNextLine(); ) {
        List<String> words = List.of(in.nextLine().split("\t"));
        switch (words.get(0)) {
          case "send" -> send(client, words.get(1), words.subList(2, words.size()));
          case "read" -> read(client, words.get(1), out);
          default -> throw new IllegalArgumentException("unknown command " + words.get(0));
        }
        out.println();
        out.flush();
      }
    }
  }

  static void send(PulsarClient client, String topic, List<String> messages) throws Exception {
    try (var producer = client.newProducer().topic(topic).enableBatching(false).blockIfQueueFull(true).create()) {
      for (String message : messages) {
        producer.sendAsync(message.getBytes());
      }
      producer.flush();
    }
  }

  static void read(PulsarClient client, String topic, PrintWriter out) throws Exception {
    try (var reader = client.newReader().topic(topic).startMessageId(MessageId.earliest).create()) {
      while (reader.hasMessageAvailable()) {
        out.println(new String(reader.readNext().getData()));
      }
    }
  }
}
