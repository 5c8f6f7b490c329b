package io.distfs.client.vfs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distfs.client.fake.FakeClock;
import io.distfs.client.fake.FakeCluster;
import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.fs.Attributes;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.fs.Credentials;
import io.distfs.shared.fs.FileName;
import io.distfs.shared.fs.FileType;
import io.distfs.shared.fs.NewMode;
import io.distfs.shared.id.InodeId;
import io.distfs.shared.message.Mutation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How many questions and commands an operation costs: that is what its time is. Without leases. */
class RoundTripTest {
  private final FakeCluster cluster = new FakeCluster(1);
  private final FakeClock clock = new FakeClock();
  private TestClient client;

  @BeforeEach
  void connect() {
    client = TestClient.library(cluster, clock, 8 << 20); // nothing is forgotten meanwhile
    // The first ids are granted by then.
    client.vfs.release(client.create("warm"));
  }

  @AfterEach
  void close() {
    client.close();
  }

  @Test
  void anOverwriteThatIsNotCommittedCountsNoByteTwice() {
    Vfs.OpenFile file = client.create("sparse");
    client.write(file, 1000, TestClient.random(1, 100));
    client.vfs.sync(file, false);
    client.write(file, 1050, TestClient.random(2, 100));
    client.write(file, 5000, TestClient.random(3, 10));
    assertThat(client.vfs.getAttributes(file.inode()).content().allocatedBytes()).isEqualTo(160);
    client.vfs.sync(file, false);
    assertThat(client.vfs.getAttributes(file.inode()).content().allocatedBytes()).isEqualTo(160);
    client.vfs.release(file);
  }

  @Test
  void aSmallFileIsTwoCommandsAndNoQuestion() {
    int commands = cluster.applied().size();
    int questions = cluster.queries.get();
    Vfs.OpenFile file = client.create("a");
    client.write(file, 0, TestClient.random(1, 4096));
    client.vfs.flush(file);
    client.vfs.release(file);
    List<Mutation> applied = cluster.applied();
    assertThat(applied.subList(commands, applied.size()))
        .extracting(mutation -> (Object) mutation.getClass())
        .containsExactly(Mutation.MakeNode.class, Mutation.WriteData.class);
    assertThat(cluster.queries.get()).isEqualTo(questions);
  }

  @Test
  void seeksInAFolderThatWasListedAskNextToNothing() {
    for (int i = 0; i < 3_000; i++) {
      client.vfs.release(client.create("f" + i));
    }
    Vfs.OpenDirectory folder = client.vfs.openDirectory(InodeId.ROOT);
    List<Long> cookies = new ArrayList<>();
    client.vfs.readDirectory(folder, 0, (_, cookie, _) -> cookies.add(cookie));
    int questions = cluster.queries.get();
    seekAbout(folder, cookies);
    assertThat(cluster.queries.get()).isEqualTo(questions);
    clock.advance(Duration.ofSeconds(5)); // names are not believed for so long
    seekAbout(folder, cookies);
    assertThat(cluster.queries.get()).isLessThan(questions + 50);
    client.vfs.releaseDirectory(folder);
  }

  private void seekAbout(Vfs.OpenDirectory folder, List<Long> cookies) {
    Random random = new Random(1);
    for (int i = 0; i < 1_000; i++) {
      int at = 2 + random.nextInt(cookies.size() - 3);
      List<Long> next = new ArrayList<>();
      client.vfs.readDirectory(
          folder, cookies.get(at), (_, cookie, _) -> next.isEmpty() && next.add(cookie));
      assertThat(next).containsExactly(cookies.get(at + 1));
    }
  }

  @Test
  void anOpenIsOneQuestionAndBringsSmallContentAlong() {
    Vfs.OpenFile made = client.create("a");
    client.write(made, 0, TestClient.random(1, 4096));
    client.vfs.release(made);
    int questions = cluster.queries.get();
    Vfs.OpenFile file = client.vfs.open(made.inode(), 0, Credentials.ROOT);
    assertThat(client.read(file, 0, 8192)).isEqualTo(TestClient.random(1, 4096));
    client.vfs.release(file);
    assertThat(cluster.queries.get()).isEqualTo(questions + 1);
  }

  @Test
  void aClientThatIsAloneAsksOnlyWhenItReads() {
    try (TestClient alone = TestClient.alone(cluster)) {
      Vfs.OpenFile made = alone.create("a");
      alone.write(made, 0, TestClient.random(1, 4096));
      alone.vfs.release(made);
      int questions = cluster.queries.get();
      Vfs.OpenFile file = alone.vfs.open(made.inode(), 0, Credentials.ROOT);
      assertThat(cluster.queries.get()).isEqualTo(questions);
      assertThat(alone.read(file, 0, 8192)).isEqualTo(TestClient.random(1, 4096));
      assertThat(cluster.queries.get()).isEqualTo(questions + 1);
      alone.vfs.unlink(InodeId.ROOT, FileName.of("a"), Credentials.ROOT);
      assertThat(alone.read(file, 0, 8192)).isEqualTo(TestClient.random(1, 4096));
      alone.vfs.release(file);
      assertThatThrownBy(() -> alone.vfs.open(made.inode(), 0, Credentials.ROOT))
          .isInstanceOfSatisfying(
              FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ESTALE));
    }
  }

  @Test
  void aMissingNameIsAskedForOnce() {
    assertMissing("nothing");
    int questions = cluster.queries.get();
    assertMissing("nothing");
    assertThat(cluster.queries.get()).isEqualTo(questions);
    client.vfs.release(client.create("nothing"));
    assertThat(client.lookup("nothing").nlink()).isEqualTo(1);
    client.vfs.unlink(InodeId.ROOT, FileName.of("nothing"), Credentials.ROOT);
    assertMissing("nothing");
  }

  @Test
  void namesInADirectoryJustMadeAreKnownNotToExist() {
    InodeId directory = makeDirectory("d");
    int questions = cluster.queries.get();
    lookUpAndMakeFiles(directory);
    assertThat(cluster.queries.get()).isEqualTo(questions);
  }

  @Test
  void newNamesInADirectoryMadeLongAgoAreOneQuestionForAll() {
    InodeId directory = makeDirectory("d");
    clock.advance(Duration.ofSeconds(2));
    int questions = cluster.queries.get();
    lookUpAndMakeFiles(directory);
    assertThat(cluster.queries.get()).isEqualTo(questions + 1);
  }

  @Test
  void neighboursComeAlongWhenNamesAreLookedUpOneByOne() {
    List<InodeId> planted = plant(200);
    int questions = cluster.queries.get();
    for (int i = 0; i < 200; i++) {
      assertThat(client.lookup(plantedName(i)).inode()).isEqualTo(planted.get(i));
    }
    assertThat(cluster.queries.get() - questions).isEqualTo(4);
  }

  @Test
  void onePageCoversADirectoryInWhateverOrderItsNamesAreLookedUp() {
    List<InodeId> planted = plant(100);
    int questions = cluster.queries.get();
    for (int i = 0; i < 100; i++) {
      assertThat(client.lookup(plantedName(i * 37 % 100)).inode())
          .isEqualTo(planted.get(i * 37 % 100));
    }
    assertThat(cluster.queries.get() - questions).isEqualTo(3);
  }

  @Test
  void eachDirectoryOfATreeIsOneQuestion() {
    int directories = 8;
    for (int i = 0; i < directories; i++) {
      InodeId directory = makeDirectory("d" + i);
      for (int j = 0; j < 5; j++) {
        client.vfs.release(
            client.vfs.create(
                directory,
                FileName.of("f" + j),
                NewMode.of(0644),
                TestClient.CREATE,
                Credentials.ROOT));
      }
    }
    try (TestClient other = TestClient.library(cluster, new FakeClock(), 8 << 20)) {
      int questions = cluster.queries.get();
      for (int i = 0; i < directories; i++) {
        InodeId _ = other.lookup("d" + i).inode();
      }
      assertThat(cluster.queries.get() - questions).isEqualTo(3);
      for (int i = 0; i < directories; i++) {
        InodeId directory = other.lookup("d" + i).inode();
        for (int j = 0; j < 5; j++) {
          Attributes _ = other.vfs.lookup(directory, FileName.of("f" + j));
        }
      }
      assertThat(cluster.queries.get() - questions).isEqualTo(3 + directories);
    }
  }

  @Test
  void aMissingXattrOfANewFileIsNotAskedFor() {
    Vfs.OpenFile file = client.create("x");
    int questions = cluster.queries.get();
    assertThatThrownBy(
            () -> client.vfs.getXattr(file.inode(), ByteString.of("security.capability")))
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ENODATA));
    assertThat(cluster.queries.get()).isEqualTo(questions);
    client.vfs.release(file);
  }

  @Test
  void aLargeDirectoryIsListedInFewQuestions() {
    int names = 3000;
    List<InodeId> _ = plant(names);
    Vfs.OpenDirectory directory = client.vfs.openDirectory(InodeId.ROOT);
    int questions = cluster.queries.get();
    Set<Long> cookies = new HashSet<>();
    long last = 0;
    while (true) {
      List<Long> part = new ArrayList<>();
      client.vfs.readDirectory(
          directory, last, (_, cookie, _) -> part.size() < 25 && part.add(cookie));
      if (part.isEmpty()) {
        break;
      }
      cookies.addAll(part);
      last = part.getLast();
    }
    assertThat(cookies).hasSize(names + 3); // ".", ".." and the first file
    assertThat(cluster.queries.get() - questions).isLessThan(30);
  }

  @Test
  void extendedAttributesOfAListedDirectoryAreAskedForOnlyWhereThereAreAny() {
    List<InodeId> planted = plant(10);
    ByteString name = ByteString.of("user.a");
    client.vfs.setXattr(planted.get(3), name, ByteString.of("1"), 0, Credentials.ROOT);
    client.vfs.readDirectory(client.vfs.openDirectory(InodeId.ROOT), 0, (_, _, _) -> true);
    int questions = cluster.queries.get();
    for (int i = 0; i < 10; i++) {
      boolean has = i == 3;
      assertThat(client.vfs.listXattrs(planted.get(i)).isEmpty()).isEqualTo(!has);
    }
    assertThat(client.vfs.getXattr(planted.get(3), name)).isEqualTo(ByteString.of("1"));
    assertThat(cluster.queries.get()).isEqualTo(questions + 2);
  }

  private List<InodeId> plant(int files) {
    return IntStream.range(0, files).mapToObj(i -> cluster.plant(plantedName(i))).toList();
  }

  private static String plantedName(int index) {
    return "n%03d".formatted(index);
  }

  private void lookUpAndMakeFiles(InodeId directory) {
    for (int i = 0; i < 50; i++) {
      FileName name = FileName.of("f" + i);
      assertThatThrownBy(() -> client.vfs.lookup(directory, name)).isInstanceOf(FsException.class);
      client.vfs.release(
          client.vfs.create(
              directory, name, NewMode.of(0644), TestClient.CREATE, Credentials.ROOT));
    }
  }

  private InodeId makeDirectory(String name) {
    return client
        .vfs
        .makeNode(
            InodeId.ROOT,
            FileName.of(name),
            NewMode.of(FileType.DIRECTORY.modeBits() | 0755),
            0,
            Credentials.ROOT)
        .inode();
  }

  private void assertMissing(String name) {
    assertThatThrownBy(() -> client.lookup(name))
        .isInstanceOfSatisfying(
            FsException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ENOENT));
  }
}
