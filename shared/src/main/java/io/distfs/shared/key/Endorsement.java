package io.distfs.shared.key;

import io.distfs.shared.error.Errno;
import io.distfs.shared.error.FsException;
import io.distfs.shared.error.Reasons;
import io.distfs.shared.fs.ByteString;
import io.distfs.shared.id.ClusterId;
import io.distfs.shared.id.ServerId;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;

/**
 * One server's signed statement that a key is that of another server of its cluster. It convinces a
 * server that trusts the issuer and has not yet heard of the other. Immutable.
 *
 * @param issuer the signer's public key, in its X.509 encoding
 */
public record Endorsement(ByteString issuer, ByteString signature) {
  private static final String ALGORITHM = "SHA256withECDSA";

  /** Keeps these signatures apart from those that the same key makes for TLS. */
  private static final String CONTEXT = "distfs endorsement 1";

  /** What is endorsed. */
  public record Claim(ClusterId cluster, ServerId server, KeyId key) {
    private byte[] bytes() {
      return "%s %s %s %s"
          .formatted(CONTEXT, cluster, server, key)
          .getBytes(StandardCharsets.UTF_8);
    }
  }

  /** Signs a claim. */
  public static Endorsement of(Claim claim, NodeKey issuer) {
    try {
      Signature signer = Signature.getInstance(ALGORITHM);
      signer.initSign(issuer.key());
      signer.update(claim.bytes());
      return new Endorsement(
          ByteString.wrap(issuer.certificate().getPublicKey().getEncoded()),
          ByteString.wrap(signer.sign()));
    } catch (GeneralSecurityException e) {
      throw new FsException(Errno.EINVAL, issuer + " cannot sign: " + Reasons.of(e), e);
    }
  }

  /** Which key claims to have signed. */
  public KeyId issuerId() {
    return KeyId.ofEncoded(issuer.toByteArray());
  }

  /** Whether that key has signed exactly this. */
  public boolean proves(Claim claim) {
    try {
      Signature verifier = Signature.getInstance(ALGORITHM);
      verifier.initVerify(
          KeyFactory.getInstance("EC")
              .generatePublic(new X509EncodedKeySpec(issuer.toByteArray())));
      verifier.update(claim.bytes());
      return verifier.verify(signature.toByteArray());
    } catch (GeneralSecurityException _) {
      return false; // a malformed key or signature proves nothing
    }
  }
}
